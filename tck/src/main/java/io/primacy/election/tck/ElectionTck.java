package io.primacy.election.tck;

import io.primacy.election.spi.Environment;
import io.primacy.election.tck.internal.rules.election.CallbackRules;
import io.primacy.election.tck.internal.rules.election.CandidateRules;
import io.primacy.election.tck.internal.rules.election.HealingRules;
import io.primacy.election.tck.internal.rules.election.LeadershipRules;
import io.primacy.election.tck.internal.rules.election.LockingRules;
import io.primacy.election.tck.internal.rules.election.OperatorRules;
import io.primacy.election.tck.internal.rules.election.PlannedHandoverRules;
import io.primacy.election.tck.internal.rules.election.ProcessRules;
import io.primacy.election.tck.internal.rules.election.ShardGroupRules;
import io.primacy.election.tck.internal.rules.election.TokenRules;
import io.primacy.election.tck.internal.rules.store.CallRules;
import io.primacy.election.tck.internal.rules.store.CloseRules;
import io.primacy.election.tck.internal.rules.store.FaultRules;
import io.primacy.election.tck.internal.rules.store.HintRules;
import io.primacy.election.tck.internal.rules.store.KeyRules;
import io.primacy.election.tck.internal.rules.store.ReadRules;
import io.primacy.election.tck.internal.rules.store.VersionRules;
import io.primacy.election.tck.internal.rules.store.WriteRules;
import io.primacy.election.tck.internal.timing.LoadMeter;
import io.primacy.election.tck.internal.timing.MachineLoad;
import io.primacy.election.tck.internal.timing.SlowdownMeter;
import io.primacy.election.tck.sim.VirtualTime;
import java.util.List;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * The compatibility kit as a JUnit test class. A vendor extends it and implements {@link #harness}.
 *
 * <p>The kit runs every rule of {@code docs/vendors/spec.md} once and writes reports to {@code
 * target/tck/<provider>.html}, {@code .md} and {@code .json}. The run fails if a rule fails or does
 * not run. JUnit shows an inconclusive rule as skipped, and the report then certifies nothing. Each
 * kit class needs a Maven module of its own.
 *
 * <p>Rules mostly wait. If JUnit runs tests in parallel ({@code
 * junit.jupiter.execution.parallel.enabled}), the kit runs up to {@link BackendHarness#rulesAtOnce}
 * rules at the same time.
 */
@ExtendWith(TckExtension.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public abstract class ElectionTck {

  /** The groups of rules, in the order of the specification. */
  static final List<Class<?>> CHAPTERS =
      List.of(
          Writes.class,
          Versions.class,
          Reads.class,
          Hints.class,
          Keys.class,
          Calls.class,
          Closing.class,
          Faults.class,
          Leadership.class,
          Tokens.class,
          Candidates.class,
          Handover.class,
          Operators.class,
          Callbacks.class,
          Recovery.class,
          Processes.class,
          ShardGroups.class,
          Locking.class);

  /** Starts the store or connects to it. The kit calls this method once and closes the result. */
  protected abstract BackendHarness harness() throws Exception;

  /** Starts measuring this machine's load. The kit's own tests override this. */
  LoadMeter startMeter(Environment environment) {
    // Virtual time waits for the machine, so its load has no effect.
    return environment instanceof VirtualTime
        ? (last, part) -> MachineLoad.NONE
        : SlowdownMeter.start();
  }

  @Nested
  @Execution(ExecutionMode.CONCURRENT)
  final class Writes extends WriteRules {}

  @Nested
  @Execution(ExecutionMode.CONCURRENT)
  final class Versions extends VersionRules {}

  @Nested
  @Execution(ExecutionMode.CONCURRENT)
  final class Reads extends ReadRules {}

  @Nested
  @Execution(ExecutionMode.CONCURRENT)
  final class Hints extends HintRules {}

  @Nested
  @Execution(ExecutionMode.CONCURRENT)
  final class Keys extends KeyRules {}

  @Nested
  @Execution(ExecutionMode.CONCURRENT)
  final class Calls extends CallRules {}

  @Nested
  @Execution(ExecutionMode.CONCURRENT)
  final class Closing extends CloseRules {}

  @Nested
  @Execution(ExecutionMode.CONCURRENT)
  final class Faults extends FaultRules {}

  @Nested
  @Execution(ExecutionMode.CONCURRENT)
  final class Leadership extends LeadershipRules {}

  @Nested
  @Execution(ExecutionMode.CONCURRENT)
  final class Tokens extends TokenRules {}

  @Nested
  @Execution(ExecutionMode.CONCURRENT)
  final class Candidates extends CandidateRules {}

  @Nested
  @Execution(ExecutionMode.CONCURRENT)
  final class Handover extends PlannedHandoverRules {}

  @Nested
  @Execution(ExecutionMode.CONCURRENT)
  final class Operators extends OperatorRules {}

  @Nested
  @Execution(ExecutionMode.CONCURRENT)
  final class Callbacks extends CallbackRules {}

  @Nested
  @Execution(ExecutionMode.CONCURRENT)
  final class Recovery extends HealingRules {}

  @Nested
  @Execution(ExecutionMode.CONCURRENT)
  final class Processes extends ProcessRules {}

  @Nested
  @Execution(ExecutionMode.CONCURRENT)
  final class ShardGroups extends ShardGroupRules {}

  @Nested
  @Execution(ExecutionMode.CONCURRENT)
  final class Locking extends LockingRules {}
}
