package io.primacy.election;

/**
 * The number of a leadership. It is larger than that of all earlier leaderships of the same
 * election in the same store. There are gaps, so the difference between two tokens means nothing.
 *
 * <p>Send the token with each write to a resource, and let the resource reject a write whose token
 * is lower than the highest one it has seen. This also protects the time between a check of {@link
 * Leadership#isHeld()} and the action that follows, which no lease can protect.
 *
 * @param value the number, which must be positive
 */
public record FencingToken(long value) implements Comparable<FencingToken> {

  public FencingToken {
    if (value <= 0) {
      throw new IllegalArgumentException("A fencing token is positive, not " + value);
    }
  }

  @Override
  public int compareTo(FencingToken other) {
    return Long.compare(value, other.value);
  }

  @Override
  public String toString() {
    return Long.toString(value);
  }
}
