package io.primacy.election.tck;

import io.primacy.election.tck.internal.rules.Rule;
import io.primacy.election.tck.sim.VirtualTime;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.testkit.engine.Event;

/**
 * A deliberate defect that the kit must detect. {@code mutants.txt} lists the rules.
 *
 * @param name describes the defect
 * @param harness creates a store or an election with the defect
 */
record Mutant(String name, Function<VirtualTime, BackendHarness> harness) {

  private static Mutant current;

  /** The kit on the current mutant. Not a test of its own. */
  static final class Kit extends ElectionTck {

    private static final long SEED = 7;

    @Override
    protected BackendHarness harness() {
      return current.harness().apply(VirtualTime.seeded(SEED));
    }
  }

  /** Makes {@link Kit} test this mutant. */
  void select() {
    current = this;
  }

  /** Runs rules on this mutant and returns those that fail. */
  Set<String> failing(String rules) {
    select();
    return KitRuns.run(Kit.class, rules, Path.of("target", "tck-mutants"))
        .testEvents()
        .failed()
        .stream()
        .map(Mutant::rule)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static String rule(Event event) {
    MethodSource source = (MethodSource) event.getTestDescriptor().getSource().orElseThrow();
    return source.getJavaMethod().getAnnotation(Rule.class).value();
  }

  @Override
  public String toString() {
    return name;
  }
}
