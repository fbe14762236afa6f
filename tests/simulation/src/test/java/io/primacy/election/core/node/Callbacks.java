package io.primacy.election.core.node;

import io.primacy.election.Contender;
import io.primacy.election.EndReason;
import io.primacy.election.Leadership;

/** A contender that consists of two functions. */
public record Callbacks(Granted whenGranted, Revoked whenRevoked) implements Contender {

  /** What {@code granted} does. */
  public interface Granted {
    void call(Leadership leadership) throws Exception;
  }

  /** What {@code revoked} does. */
  public interface Revoked {
    void call(Leadership leadership, EndReason reason) throws Exception;
  }

  @Override
  public void granted(Leadership leadership) throws Exception {
    whenGranted.call(leadership);
  }

  @Override
  public void revoked(Leadership leadership, EndReason reason) throws Exception {
    whenRevoked.call(leadership, reason);
  }
}
