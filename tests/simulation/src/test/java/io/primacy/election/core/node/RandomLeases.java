package io.primacy.election.core.node;

import io.primacy.election.Timing;
import io.primacy.election.core.session.LeaseRules;
import io.primacy.election.core.session.LeaseRules.Choice;
import io.primacy.testing.Seeds;
import java.util.SplittableRandom;
import java.util.function.Function;

/** Gives the renewals of a node leases that change at random. */
final class RandomLeases implements Function<LeaseRules.State, Choice> {

  private static final int PARTS = 4;

  private final SplittableRandom random; // Separate, so that the rest of the run stays the same.
  private final Timing timing;
  private int parts = PARTS;

  RandomLeases(long seed, Timing timing) {
    this.random = new SplittableRandom(Seeds.shifted(seed));
    this.timing = timing;
  }

  @Override
  public Choice apply(LeaseRules.State state) {
    if (random.nextInt(PARTS) == 0) {
      parts = 1 + random.nextInt(PARTS);
    }
    return new Choice(
        timing.lease().toMillis() * parts / PARTS,
        timing.renewEvery().toNanos() * parts / PARTS,
        "the simulation changes it");
  }
}
