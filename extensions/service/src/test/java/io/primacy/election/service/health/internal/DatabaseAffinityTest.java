package io.primacy.election.service.health.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.service.health.DatabaseConfig;
import io.primacy.election.service.health.internal.DatabaseAffinity.Decision.Gate;
import io.primacy.election.service.health.internal.DatabaseAffinity.Decision.ServerStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

class DatabaseAffinityTest {

  private static final DampedHealth HEALTHY = new DampedHealth(DampedHealth.State.HEALTHY, 0);
  private static final DampedHealth UNHEALTHY = new DampedHealth(DampedHealth.State.UNHEALTHY, 0);

  @Test
  void oneWritableServerOpensTheGate() {
    DatabaseAffinity.Decision affinity =
        DatabaseAffinity.Decision.UNKNOWN.next(statuses(near(HEALTHY), far(UNHEALTHY)));
    assertEquals(new DatabaseAffinity.Decision(Gate.OPEN, true), affinity);
    assertEquals(
        new DatabaseAffinity.Decision(Gate.OPEN, false),
        DatabaseAffinity.Decision.UNKNOWN.next(statuses(near(UNHEALTHY), far(HEALTHY))));
  }

  @Test
  void theGateStaysShutForAnUnknownServerUnlessAnotherIsWritable() {
    assertEquals(
        DatabaseAffinity.Decision.UNKNOWN,
        DatabaseAffinity.Decision.UNKNOWN.next(
            statuses(near(DampedHealth.UNKNOWN), far(UNHEALTHY))));
    assertEquals(
        new DatabaseAffinity.Decision(Gate.OPEN, false),
        DatabaseAffinity.Decision.UNKNOWN.next(statuses(near(DampedHealth.UNKNOWN), far(HEALTHY))));
  }

  @Test
  void theGateShutsIfNoServerIsWritable() {
    DatabaseAffinity.Decision affinity =
        new DatabaseAffinity.Decision(Gate.OPEN, true)
            .next(statuses(near(UNHEALTHY), far(UNHEALTHY)));
    assertEquals(new DatabaseAffinity.Decision(Gate.NONE_WRITABLE, false), affinity);
    assertEquals(
        "no server is writable: pg1 standby, pg2 standby",
        affinity.describe(statuses(near(UNHEALTHY), far(UNHEALTHY))));
  }

  @Test
  void aFailureIsReportedWithItsFirstSentence() {
    ServerStatus lost =
        new ServerStatus(
            "pg1",
            true,
            UNHEALTHY,
            DatabaseConfig.Role.UNREACHABLE,
            "Connection to 127.0.0.1:1 refused. Check that the port is correct.\nAnd more.");
    assertEquals("pg1 unreachable (Connection to 127.0.0.1:1 refused)", lost.toString());
  }

  @Test
  void twoPrimariesShutTheGateUntilOneCountsAsUnhealthy() {
    DatabaseAffinity.Decision open = new DatabaseAffinity.Decision(Gate.OPEN, true);
    DatabaseAffinity.Decision several = open.next(statuses(near(HEALTHY), far(HEALTHY)));
    assertEquals(new DatabaseAffinity.Decision(Gate.SEVERAL_WRITABLE, false), several);

    ServerStatus wavers =
        new ServerStatus("pg2", false, HEALTHY, DatabaseConfig.Role.UNREACHABLE, "refused");
    assertEquals(several, several.next(statuses(near(HEALTHY), wavers)));
    assertEquals(open, several.next(statuses(near(HEALTHY), far(UNHEALTHY))));
  }

  @Test
  void aSwitchoverIsNotMistakenForTwoPrimaries() {
    ServerStatus demoted = new ServerStatus("pg1", true, HEALTHY, DatabaseConfig.Role.STANDBY, "");
    DatabaseAffinity.Decision during =
        new DatabaseAffinity.Decision(Gate.OPEN, true).next(statuses(demoted, far(HEALTHY)));
    assertEquals(Gate.OPEN, during.gate());
  }

  private static List<ServerStatus> statuses(ServerStatus near, ServerStatus far) {
    return List.of(near, far);
  }

  private static ServerStatus near(DampedHealth condition) {
    return new ServerStatus("pg1", true, condition, role(condition), "");
  }

  private static ServerStatus far(DampedHealth condition) {
    return new ServerStatus("pg2", false, condition, role(condition), "");
  }

  private static DatabaseConfig.Role role(DampedHealth condition) {
    return condition.isHealthy() ? DatabaseConfig.Role.PRIMARY : DatabaseConfig.Role.STANDBY;
  }
}
