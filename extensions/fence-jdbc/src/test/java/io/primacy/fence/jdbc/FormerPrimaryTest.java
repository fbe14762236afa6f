package io.primacy.fence.jdbc;

import static io.primacy.fence.jdbc.Ledger.token;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.primacy.postgres.PostgresServer;
import java.sql.SQLException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A standby was promoted, a leader has entered there, and the former primary still accepts writes.
 */
@Timeout(300)
@Tag("service")
class FormerPrimaryTest {

  @AutoClose private final PostgresServer first = PostgresServer.start();

  @Test
  void theFormerPrimaryIsRefusedWithoutMarkingTheEntryAsLost() throws Exception {
    Ledger former = Ledger.on(first);
    former.fence().enter(token(1), "n1");
    try (PostgresServer second = first.standby()) {
      Ledger promoted = new Ledger(second.dataSource());
      promoted.run("select pg_promote()");
      FenceEntry entry = promoted.fence().enter(token(2), "n2");

      assertThatThrownBy(() -> former.openGuarded(entry))
          .isInstanceOf(SQLException.class)
          .hasMessageContaining("former primary");
      assertThat(entry.isLost()).isFalse();
    }
  }

  @Test
  void aRoleThatCannotReadTheTimelineStillEnters() throws Exception {
    Ledger.on(first)
        .run(
            "create role shop login; grant select, insert, update on primacy_fence, primacy_fence_slot to shop;"
                + " revoke execute on function pg_control_system from public");

    FenceEntry entry = Ledger.as(first, "shop").fence().enter(token(1), "n1");

    assertThat(entry.<String>transact(connection -> "booked")).isEqualTo("booked");
  }
}
