package io.primacy.ledger.workers;

import io.primacy.election.EndReason;
import io.primacy.election.Leadership;
import io.primacy.fence.jdbc.FenceEntry;
import io.primacy.fence.jdbc.FencedContender;

/**
 * Books once a second, and never reports a failure. It also keeps trying after its leadership has
 * ended, as a frozen leader would, so that only the fence keeps the tokens in order.
 */
final class RetryingWorker implements FencedContender.Code {

  @Override
  public void granted(Leadership leadership, FenceEntry entry) {
    Workers.everySecond(
        "contender",
        () ->
            entry.transact(connection -> {
              try (var insert =
                  connection.prepareStatement(
                      "insert into entry (worker, token, is_booking) values ('contender', ?, ?)")) {
                insert.setLong(1, entry.token().value());
                insert.setBoolean(2, leadership.isHeld());
                return insert.executeUpdate();
              }
            }));
  }

  @Override
  public void revoked(Leadership leadership, EndReason reason) {}
}
