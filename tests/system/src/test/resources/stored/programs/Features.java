import io.primacy.election.Actor;
import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.HeldLock;
import io.primacy.fence.jdbc.JdbcFence;
import io.primacy.fence.jdbc.LockFence;
import io.primacy.mysql.MysqlServer;
import java.sql.Connection;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import javax.sql.DataSource;
import org.postgresql.ds.PGSimpleDataSource;

/**
 * Brings the store with a JDBC URL or a kubeconfig into a named state, prints the last token that
 * it was granted, and ends like a killed process.
 */
class Features {

  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final Actor OPERATOR = new Actor("operator", "test = 100 %, ok?");

  private static String url;
  private static String store;

  public static void main(String[] arguments) throws Exception {
    url = arguments[0];
    String database = url.startsWith("jdbc:postgresql:") ? "postgres" : "mysql";
    store = url.startsWith("jdbc:") ? database : "kubernetes";
    switch (arguments[1]) {
      case "led" -> lead("demo");
      case "locked" -> lock();
      case "moving" -> move(false);
      case "moved" -> move(true);
      case "recovering" -> recover(false);
      case "recovered" -> recover(true);
      default -> throw new IllegalArgumentException(arguments[1]);
    }
    Runtime.getRuntime().halt(0);
  }

  /* n1 holds two keys and has entered the fence, and n2 waits for one of them. */
  private static void lock() throws Exception {
    Elections n1 = Elections.open(config("n1", "demo").build());
    HeldLock lock =
        n1.locks("coins")
            .tryLock(Set.of("coin-17", "Münze = 42"), "flow 4711", LIMIT)
            .orElseThrow();
    try (Connection connection = dataSource().getConnection()) {
      JdbcFence.migrate(connection);
    }
    LockFence.of(dataSource()).enter(lock).transact(connection -> true);
    Elections.open(config("n2", "demo").build())
        .locks("coins")
        .tryLockAsync(Set.of("coin-17"), "flow 4712", LIMIT);
    while (get(n1.operations().locks("coins")).keys().stream()
        .allMatch(key -> key.waiters().isEmpty())) {
      Thread.sleep(50);
    }
    System.out.println(lock.token("coin-17").value());
  }

  private static void move(boolean completely) throws Exception {
    lead("old");
    ElectionsConfig both =
        config("operator", "demo")
            .set("election.move-from.provider", store)
            .set("election.move-from.namespace", "old")
            .set("election.move-from." + store + ".url", url)
            .build();
    Elections operator = Elections.open(both);
    get(
        operator
            .operations()
            .move(
                OPERATOR,
                false,
                moved -> {
                  if (!completely) {
                    Runtime.getRuntime().halt(0);
                  }
                }));
  }

  private static void recover(boolean completely) throws Exception {
    lead("demo");
    Elections operator = Elections.open(config("operator", "demo").build());
    CompletionStage<Void> accepted = operator.operations().accept(OPERATOR, true);
    if (completely) {
      get(accepted);
    } else {
      while (!get(operator.operations().pendingRecovery()).orElse("").contains("under way")) {
        Thread.sleep(50);
      }
    }
  }

  private static void lead(String namespace) throws Exception {
    try (Elections n1 = Elections.open(config("n1", namespace).build())) {
      n1.election("ledger").campaign(Candidacy.plain(), Contender.withoutWork());
      System.out.println(n1.election("ledger").awaitLeadership(LIMIT).token().value());
    }
  }

  private static ElectionsConfig.Builder config(String node, String namespace) {
    return ElectionsConfig.builder()
        .node(node)
        .namespace(namespace)
        .lease(Duration.ofSeconds(5))
        .provider(store)
        .set("election." + store + (store.equals("kubernetes") ? ".kubeconfig" : ".url"), url);
  }

  private static DataSource dataSource() {
    if (store.equals("mysql")) {
      return MysqlServer.dataSource(url);
    }
    PGSimpleDataSource source = new PGSimpleDataSource();
    source.setUrl(url);
    return source;
  }

  private static <T> T get(CompletionStage<T> call) {
    return call.toCompletableFuture().join();
  }
}
