package io.primacy.election.tck.internal.timing;

import java.time.Duration;

/**
 * A time limit in the compatibility kit, with an allowance for a busy machine. An event within the
 * usual limit passes, and one that misses the granted limit fails the rule. In between, the rule is
 * inconclusive, because a slow store cannot be told from a slow machine.
 *
 * @param usual the limit derived from the harness's lease and timeouts
 * @param granted the usual limit, stretched if the machine is busy
 */
public record Limit(Duration usual, Duration granted) {

  public Limit plus(Duration fixed) {
    return new Limit(usual.plus(fixed), granted.plus(fixed));
  }

  public Limit times(int factor) {
    return new Limit(usual.multipliedBy(factor), granted.multipliedBy(factor));
  }

  public Limit half() {
    return new Limit(usual.dividedBy(2), granted.dividedBy(2));
  }

  /**
   * Returns whether something that took this long was accepted only because the limit was
   * stretched.
   */
  public boolean neededStretch(Duration elapsed) {
    return granted.compareTo(usual) > 0 && elapsed.compareTo(usual) > 0;
  }
}
