package io.primacy.election.node.operate;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.Elections;
import io.primacy.election.HeldLock;
import io.primacy.election.LockSetView;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import picocli.CommandLine.Help.Ansi;

@Timeout(300)
class LockReportTest {

  @Test
  void claimsOfDeadSessionsAreMarked() throws Exception {
    try (SimulatedStore store = SimulatedStore.in(Environment.system());
        Elections holder = store.elections("n1");
        HeldLock lock =
            holder.locks("coins").tryLock(Set.of(" a"), "f", Duration.ofMinutes(2)).orElseThrow()) {
      LockSetView view = holder.operations().locks("coins").toCompletableFuture().get();
      LockSetView.Claim claim = view.keys().get(0).holder();
      long token = lock.token(" a").value();

      assertThat(text(view, claim.requestedAt()))
          .contains("coins: 1 key, 0 waiters", "\" a\" holds n1 alive 0 s " + token + " f");
      assertThat(text(view, claim.requestedAt() + Duration.ofHours(2).toMillis()))
          .contains("holds n1 silent 2 h 0 min", "A silent node");

      LockSetView.Claim ended =
          new LockSetView.Claim("n1", claim.session(), "f", claim.token(), Long.MIN_VALUE, true);
      LockSetView after =
          new LockSetView(
              "coins", List.of(new LockSetView.Key("a", ended, List.of())), view.sessions());
      assertThat(text(after, claim.requestedAt())).contains("a stale n1 ended", "blocks nobody");
      assertThat(
              new LockReport("bank", after, 0).json().at("/keys/0/holder/session_state").asString())
          .isEqualTo("ended");
    }
  }

  private static String text(LockSetView view, long now) {
    return new LockReport("bank", view, now).text(Ansi.OFF).replaceAll("\\s+", " ");
  }
}
