package io.primacy.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.core.record.SessionRecord;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.spi.StoreRecovery;
import io.primacy.election.spi.StoreRecovery.Inspection;
import io.primacy.mysql.MysqlServer;
import io.primacy.postgres.PostgresServer;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * An inspection reads every version, so the number of inspections must not grow with the records.
 */
class ManyRecordsTest {

  private static final byte[] OLD_SESSION =
      new SessionRecord(1, 1, "5f3a9c0d12e47b68", 4711, 10_000, false)
          .withNote(SessionRecord.AT, "1766383200000")
          .withNote("process", "1@payments-7d9f8b6c5d-x2x4z")
          .withRecoverySupport()
          .encode();

  private final List<String> steps = new CopyOnWriteArrayList<>();

  @ParameterizedTest
  @Tag("service")
  @ValueSource(strings = {"postgres", "mysql"})
  void allRecordsAreRaisedAfterOneInspection(String store) throws Exception {
    recover(store, 2_500, Duration.ofSeconds(4));
  }

  @ParameterizedTest
  @Tag("soak")
  @Execution(ExecutionMode.SAME_THREAD)
  @CsvSource({"postgres, 11000", "postgres, 110000", "mysql, 11000", "mysql, 110000"})
  void measure(String store, int sessions) throws Exception {
    recover(store, sessions, Duration.ofSeconds(10));
  }

  private void recover(String store, int sessions, Duration lease) throws Exception {
    try (Server server =
            store.equals("postgres")
                ? new Postgres(PostgresServer.start())
                : new Mysql(MysqlServer.start());
        Elections node = open(server, lease)) {
      CheckedNodes.get(node.operations().reap("nobody", "0")); // Creates the tables.
      addOldSessions(server, sessions);

      long begun = System.nanoTime();
      Duration cpuBefore = cpuTime();
      CheckedNodes.get(node.operations().accept(CheckedNodes.OPERATOR, true));
      System.out.printf(
          "%s, %d old sessions: %.1f s with a lease of %d s; %.1f s of CPU in this process; load %.1f%n",
          store,
          sessions,
          (System.nanoTime() - begun) / 1e9,
          lease.toSeconds(),
          cpuTime().minus(cpuBefore).toMillis() / 1e3,
          ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage());

      assertThat(steps.subList(steps.indexOf("raise"), steps.indexOf("finish")))
          .containsOnlyOnce("inspect");
      long floor = CheckedNodes.get(node.operations().lastRecovery()).orElseThrow().floor();
      assertThat(CheckedNodes.get(node.operations().node("payments-" + sessions)).incarnation())
          .isEqualTo(floor);
    }
  }

  private static Duration cpuTime() {
    return ProcessHandle.current().info().totalCpuDuration().orElseThrow();
  }

  private static void addOldSessions(Server server, int count) throws Exception {
    String insert =
        server instanceof Postgres
            ? """
            INSERT INTO primacy.record (path, version, value)
              SELECT 'default/sessions/payments-' || i, nextval('primacy.version'), decode('%s', 'hex')
                FROM generate_series(1, %d) i
            """
            : """
            INSERT INTO primacy_record (path, writes, value)
              WITH RECURSIVE n (i) AS (SELECT 0 UNION ALL SELECT i + 1 FROM n WHERE i < 499)
              SELECT CONCAT('default/sessions/payments-', a.i * 500 + b.i + 1), 1, UNHEX('%s')
                FROM n a, n b WHERE a.i * 500 + b.i < %d
            """;
    server.sql(insert.formatted(HexFormat.of().formatHex(OLD_SESSION), count));
  }

  private Elections open(Server server, Duration lease) {
    String prefix = "election." + server.store() + ".";
    ElectionsConfig.Builder config =
        ElectionsConfig.builder()
            .node("n1")
            .provider(server.store())
            .lease(lease)
            .set(prefix + "url", server.url(server.address()))
            .set(prefix + "user", "primacy");
    return Elections.open(
        config.provider(recording(ElectionProvider.class, config.build().provider())).build());
  }

  /** Notes the calls of a provider, and of the objects that lead from it to an inspection. */
  private <T> T recording(Class<T> type, Object target) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> {
              steps.add(method.getName());
              Object result = method.invoke(target, arguments);
              return switch (method.getName()) {
                case "open" -> recording(ElectionBackend.class, result);
                case "recovery" ->
                    ((Optional<?>) result).map(each -> recording(StoreRecovery.class, each));
                case "inspect" ->
                    ((CompletionStage<?>) result)
                        .thenApply(each -> recording(Inspection.class, each));
                default -> result;
              };
            }));
  }
}
