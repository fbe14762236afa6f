package io.primacy.fence.jdbc;

import static io.primacy.fence.jdbc.Ledger.execute;
import static io.primacy.fence.jdbc.Ledger.number;
import static io.primacy.fence.jdbc.Ledger.token;
import static io.primacy.fence.jdbc.Programs.INSERT;
import static io.primacy.fence.jdbc.Programs.WORD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import com.zaxxer.hikari.HikariDataSource;
import io.primacy.election.Leadership;
import io.primacy.fence.jdbc.Programs.Call;
import io.primacy.fence.jdbc.Programs.Form;
import io.primacy.fence.jdbc.Programs.Sql;
import io.primacy.fence.jdbc.Programs.Step;
import io.primacy.mysql.MysqlServer;
import io.primacy.mysql.NeedsMysql;
import io.primacy.postgres.PostgresServer;
import io.primacy.testing.LogCapture;
import io.primacy.testing.Seeds;
import java.io.StringReader;
import java.sql.CallableStatement;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;

/**
 * Runs random JDBC programs through a {@link FencedDataSource} on a pool of one connection, and
 * shrinks those that fail. The verdicts come from what another session sees, never from the
 * wrapper's reading of the SQL.
 *
 * <p>{@code -Dsimulation.first} and {@code -Dsimulation.seeds} choose the programs.
 */
@Tag("service")
@Timeout(1800)
class RandomProgramsTest {

  private static final int FIRST = Integer.getInteger("simulation.first", 1);
  private static final int SEEDS = Integer.getInteger("simulation.seeds", 60);
  private static final int MAX_FAILURES = Integer.getInteger("simulation.failures", 5);

  // The transaction has already begun, or is read-only.
  private static final Set<String> MODE_ERRORS = Set.of("fails with 25001", "fails with 25006");

  private interface Property {
    Optional<String> violation(List<Step> program) throws Exception;
  }

  private record Result(Step step, String outcome, Set<String> committed) {
    boolean hasFailed() {
      return outcome.startsWith("fails");
    }

    @Override
    public String toString() {
      return step + " " + outcome + ", committed " + committed;
    }
  }

  abstract static class OnEveryDatabase {
    private final Map<String, String> failures = new TreeMap<>();
    private final Logger logger = Logger.getLogger(FencedDataSource.class.getName());
    private final boolean isPostgres;
    private final Programs programs;

    @AutoClose private final LogCapture log = LogCapture.of(Level.WARNING, FencedDataSource.class);
    @AutoClose private HikariDataSource pool;
    @AutoClose private HikariDataSource leaders;
    @AutoClose private Connection observer;
    private boolean guessesAfterErrors;
    private FenceEntry leader;
    private long lastToken;

    OnEveryDatabase(boolean isPostgres) {
      this.isPostgres = isPostgres;
      this.programs = new Programs(isPostgres);
    }

    void connect(DataSource source, String... schema) throws Exception {
      logger.setUseParentHandlers(false);
      pool = poolOf(source);
      pool.setConnectionInitSql(isPostgres ? "set application_name = 'program'" : null);
      leaders = poolOf(source);
      observer = source.getConnection();
      guessesAfterErrors = observer.getMetaData().getDriverName().startsWith("MariaDB");
      for (String sql : schema) {
        execute(observer, sql);
      }
      enter();
    }

    @AfterEach
    void logAgain() {
      logger.setUseParentHandlers(true);
    }

    @Test
    void theFenceChangesNothingForTheLeaderAndStopsAFormerOne() throws Exception {
      for (int seed = FIRST; seed < FIRST + SEEDS && failures.size() < MAX_FAILURES; seed++) {
        // Neighbouring seeds of Random begin with nearly the same number.
        Random random = new Random(Seeds.shifted(seed) * 0x9E3779B97F4A7C15L);
        List<Step> program = programs.next(random);
        List<Result> plain = results(program, pool);
        if (difference(plain, program).isPresent()) {
          check(seed, program, each -> difference(results(each, pool), each));
        }
        program.add(momentOfEntry(plain, random), Call.NEXT_LEADER_ENTERS);
        check(seed, program, this::lateLine);
      }
      StringBuilder report = new StringBuilder(Seeds.option());
      failures.forEach((program, text) -> report.append("\n  " + program + "\n      " + text));
      assertThat(failures).withFailMessage(report::toString).isEmpty();
    }

    /** Prefers the worst moments, directly before a step that commits the work of earlier ones. */
    private static int momentOfEntry(List<Result> plain, Random random) {
      List<Integer> commits = new ArrayList<>();
      Set<String> before = Set.of("first");
      for (int i = 0; i < plain.size(); i++) {
        for (String word : plain.get(i).committed) {
          if (!before.contains(word) && !word.startsWith(i + ".")) {
            commits.add(i);
          }
        }
        before = plain.get(i).committed;
      }
      if (commits.isEmpty() || random.nextInt(5) == 0) {
        return random.nextInt(plain.size());
      }
      int first = random.nextInt(commits.size());
      int second = random.nextInt(commits.size());
      return commits.get(Math.max(first, second));
    }

    private void check(int seed, List<Step> program, Property property) throws Exception {
      Optional<String> violation = property.violation(program);
      if (violation.isPresent()) {
        List<Step> shortest = shrink(program, property);
        String text = "seed " + seed + ": " + property.violation(shortest).orElse(violation.get());
        failures.putIfAbsent(Programs.describe(shortest), text);
      }
    }

    private static List<Step> shrink(List<Step> program, Property property) throws Exception {
      for (List<Step> simpler : Programs.simpler(program)) {
        if (property.violation(simpler).isPresent()) {
          return shrink(simpler, property);
        }
      }
      return program;
    }

    private Optional<String> difference(List<Result> plain, List<Step> program) throws Exception {
      List<Result> fenced = results(program, FencedDataSource.of(pool, leader));
      for (int i = 0; i < plain.size(); i++) {
        boolean isSame = plain.get(i).equals(fenced.get(i));
        // Before a commit, a guard reports an aborted transaction, and rolls it back. Without the
        // fence, the commit hides the earlier error, or its script fails and leaves the
        // transaction.
        if (fenced.get(i).outcome.equals("fails with 25P02")
            && hasFailure(plain.subList(0, i))
            && (!isSame || programs.hasBoundary(plain.get(i).step))) {
          return Optional.empty();
        }
        if (isRefusedOrWrapped(plain.get(i), fenced.get(i), i == 0 ? null : fenced.get(i - 1))) {
          return Optional.empty();
        }
        if (!isSame && isCausedByEarlyQuery(plain.subList(0, i + 1), fenced.get(i))) {
          return Optional.empty();
        }
        if (!isSame) {
          return Optional.of("plain: %s; fenced: %s".formatted(plain.get(i), fenced.get(i)));
        }
      }
      return Optional.empty();
    }

    /** Applies the reference's section "Several statements in one call". */
    private boolean isRefusedOrWrapped(Result plain, Result fenced, Result before) {
      if (!Programs.isScriptWithPlainWrite(fenced.step)) {
        return false;
      }
      Set<String> known = before == null ? Set.of("first") : before.committed;
      if (fenced.outcome.equals("fails with 0A000")) {
        return programs.hasBoundary(fenced.step) && fenced.committed.equals(known);
      }
      // PostgreSQL runs the call in one transaction, which it rolls back after a failure.
      return isPostgres
          && Programs.dependsOnTransactionBlock(fenced.step)
          && (plain.hasFailed() || fenced.hasFailed());
    }

    /**
     * Applies the reference's section "Side effects on savepoints and transaction modes" to the
     * first step whose results differ, which is the last of {@code plain}.
     */
    private boolean isCausedByEarlyQuery(List<Result> plain, Result fenced) {
      int last = plain.size() - 1;
      List<Step> steps = plain.stream().map(Result::step).toList();
      boolean followsFailure = hasFailure(plain.subList(0, last));
      if (MODE_ERRORS.contains(fenced.outcome) || MODE_ERRORS.contains(plain.get(last).outcome)) {
        // A batch carries on after a failure, and reports its last one.
        boolean bothFail = plain.get(last).hasFailed() && fenced.hasFailed();
        return followsFailure || bothFail || programs.mayQueryBeforeWork(steps);
      }
      if (followsModeErrorInScript(plain, fenced)) {
        return true;
      }
      if (fenced.step == Call.CLOSE_AND_BORROW) {
        boolean isRolledBack = last > 0 && fenced.committed.equals(plain.get(last - 1).committed);
        return isRolledBack && (followsFailure || programs.mayQueryUnlikeProgram(steps));
      }
      return fenced.outcome.equals("fails with 42000") && programs.usesEndedSavepoint(steps);
    }

    /*
     * A script that sets two modes can fail with the same error before its write instead of after
     * it. That shows only when the write is committed, so nothing but its lines may differ.
     */
    private boolean followsModeErrorInScript(List<Result> plain, Result fenced) {
      List<Step> steps = plain.stream().map(Result::step).toList();
      Set<String> expected = new HashSet<>(plain.getLast().committed);
      expected.removeIf(word ->
          !word.equals("first")
              && !fenced.committed.contains(word)
              && Programs.isScriptWithPlainWrite(steps.get(stepOf(word)))
              && MODE_ERRORS.contains(plain.get(stepOf(word)).outcome)
              && programs.mayQueryBeforeWork(steps.subList(0, stepOf(word))));
      return fenced.outcome.equals(plain.getLast().outcome) && fenced.committed.equals(expected);
    }

    private static boolean hasFailure(List<Result> results) {
      return results.stream().anyMatch(Result::hasFailed);
    }

    private List<Result> results(List<Step> program, DataSource source) throws Exception {
      reset();
      List<Result> results = new ArrayList<>();
      try (Application application = new Application(source)) {
        for (Step step : withClose(program)) {
          results.add(
              new Result(step, application.attempt(step, results.size()), lines().keySet()));
        }
      }
      return results;
    }

    private static List<Step> withClose(List<Step> program) {
      return Stream.concat(program.stream(), Stream.of(Call.CLOSE_AND_BORROW)).toList();
    }

    private Optional<String> lateLine(List<Step> program) throws Exception {
      if (!program.contains(Call.NEXT_LEADER_ENTERS)) {
        return Optional.empty();
      }
      reset();
      log.clear();
      List<Step> steps = withClose(program);
      Set<String> known = null; // The committed lines, from the entry on.
      List<String> results = new ArrayList<>();
      try (Application application = new Application(FencedDataSource.of(pool, leader))) {
        for (int i = 0; i < steps.size(); i++) {
          Step step = steps.get(i);
          if (step == Call.NEXT_LEADER_ENTERS) {
            try {
              enter();
            } catch (SQLException e) {
              return Optional.of("the next leader cannot enter: " + e.getMessage());
            }
            known = lines().keySet();
            continue;
          }
          boolean wasIdle = known != null && isIdle(application.connection, steps.subList(0, i));
          results.add(application.attempt(step, i));
          if (known != null) {
            Map<String, Boolean> lines = lines();
            for (String word : lines.keySet()) {
              if (!known.contains(word)
                  && !isNotFenced(word, step, i, wasIdle || lines.get(word))
                  && !programs.isDocumentedGap(steps.subList(stepOf(word), i + 1))) {
                return Optional.of(
                    "%s committed late; results %s; %d warnings"
                        .formatted(step, results, log.messages().size()));
              }
            }
            known = lines.keySet();
          }
        }
      }
      return Optional.empty();
    }

    private static int stepOf(String word) {
      return Integer.parseInt(word.substring(0, word.indexOf('.')));
    }

    /** Applies the manual's table "What is fenced" to a line that this step has committed. */
    private boolean isNotFenced(String word, Step step, int index, boolean isAutocommit) {
      if (step == Call.COMMIT_THROUGH_DRIVER) {
        return true;
      }
      if (!word.startsWith(index + ".")) {
        return false; // An earlier call wrote it.
      }
      int statement = Integer.parseInt(word.substring(word.indexOf('.') + 1));
      if (Programs.isPlainWrite(step, statement)) {
        return false;
      }
      // A routine in autocommit mode, or in a string that has itself begun the transaction.
      return isAutocommit
          || (step instanceof Sql sql
              && programs.mayBeginTransactionOf(sql.statements(), statement));
    }

    /**
     * Returns whether the next call is outside a transaction, as far as JDBC knows. In MySQL, a
     * trigger reveals that, unless SQL has turned autocommit off behind the driver's back.
     */
    private boolean isIdle(Connection connection, List<Step> earlier) {
      String query =
          "select (state = 'idle')::int from pg_stat_activity where application_name = 'program'"
              + " order by backend_start desc";
      try {
        return connection.getAutoCommit()
            && (isPostgres ? number(observer, query) == 1 : Programs.turnsAutocommitOff(earlier));
      } catch (SQLException e) {
        return false; // The next leader has closed the connection.
      }
    }

    /** The committed words, and whether the trigger in MySQL saw an autocommit statement. */
    private Map<String, Boolean> lines() throws SQLException {
      Map<String, Boolean> lines = new TreeMap<>();
      try (Statement statement = observer.createStatement();
          ResultSet rows = statement.executeQuery("select word, token < 0 from line")) {
        while (rows.next()) {
          lines.put(rows.getString(1), rows.getBoolean(2));
        }
      }
      return lines;
    }

    /** Replaces the leader. Like a frozen one, it never learns that its lease has ended. */
    private void enter() throws SQLException, StaleTokenException {
      leader =
          JdbcFence.of(withoutWaiting(DataSource.class, leaders), Ledger.ELECTION)
              .withPatience(Duration.ofMillis(1))
              .enter(token(++lastToken), "n" + lastToken);
      leader.setLeadership(Forwarding.proxy(Leadership.class, (proxy, method, arguments) -> true));
    }

    /** Gives the pool a clean session. */
    private void reset() throws SQLException {
      while (true) {
        try (Connection pooled = pool.getConnection()) {
          Connection driver = pooled.unwrap(Connection.class);
          if (driver.isValid(10)) {
            reset(driver);
            return;
          }
          pool.evictConnection(pooled);
        }
      }
    }

    private void reset(Connection driver) throws SQLException {
      execute(driver, isPostgres ? "rollback" : "rollback and no chain; unlock tables");
      driver.setAutoCommit(false); // Brings the driver's idea of the mode in line.
      driver.setAutoCommit(true);
      driver.setReadOnly(false);
      execute(
          driver,
          isPostgres
              ? "reset default_transaction_isolation; reset default_transaction_read_only"
              : "set autocommit = 1, completion_type = default, sql_mode = default;"
                  + " set session transaction isolation level repeatable read, read write;"
                  + " do release_all_locks()");
      execute(driver, "delete from line; insert into line (token, word) values (0, 'first')");
    }

    /** The former leader's code, which carries on after each failure. */
    private final class Application implements AutoCloseable {
      private final DataSource source;
      Connection connection;
      private Connection unwrapped;
      private Connection driver;
      private Savepoint savepoint;
      private ResultSet rows;

      Application(DataSource source) throws SQLException {
        this.source = source;
        this.connection = source.getConnection();
      }

      String attempt(Step step, int index) throws Exception {
        try {
          return step instanceof Sql sql ? run(sql, index) : run((Call) step, index + ".0");
        } catch (SQLException e) {
          if (connection.isClosed()) {
            // The pool closes these on another thread, so whether they still work is down to luck.
            unwrapped = null;
            driver = null;
            rows = null;
          }
          return "fails with " + e.getSQLState();
        }
      }

      private String run(Sql sql, int index) throws SQLException {
        List<String> texts = new ArrayList<>();
        for (String text : sql.statements()) {
          texts.add(text.replace(WORD, "'" + index + "." + texts.size() + "'"));
        }
        String script = String.join("; ", texts);
        if (sql.form() == Form.PREPARED) {
          try (PreparedStatement statement = connection.prepareStatement(script)) {
            return resultsOf(statement, statement.execute());
          }
        }
        try (Statement statement = connection.createStatement()) {
          if (sql.form() == Form.EXECUTE) {
            return resultsOf(statement, statement.execute(script));
          }
          for (String text : texts) {
            statement.addBatch(text);
          }
          return Arrays.toString(statement.executeBatch());
        }
      }

      /** Describes the update count or the number of rows of each result. */
      private static String resultsOf(Statement statement, boolean hasRows) throws SQLException {
        List<Integer> counts = new ArrayList<>();
        for (; hasRows || statement.getUpdateCount() >= 0; hasRows = statement.getMoreResults()) {
          int count = hasRows ? 0 : statement.getUpdateCount();
          ResultSet result = hasRows ? statement.getResultSet() : null;
          while (result != null && result.next()) {
            count++;
          }
          counts.add(count);
        }
        return counts.toString();
      }

      /*
       * After an error, MariaDB Connector/J only guesses the server's state until the next answer,
       * which a query of the fence can supply. Without that, it sends a needless COMMIT or ROLLBACK
       * in autocommit mode, and prepareCall waits for the rest of a failed script.
       */
      private void correctDriversGuess(Call call) throws SQLException {
        boolean endsTransaction =
            switch (call) {
              case COMMIT, ROLLBACK, COMMIT_THROUGH_DRIVER, ROLLBACK_THROUGH_DRIVER -> true;
              default -> false;
            };
        if (call == Call.INSERT_IN_CALLABLE || (endsTransaction && connection.getAutoCommit())) {
          connection.isValid(10);
        }
      }

      private String run(Call call, String word) throws Exception {
        if (guessesAfterErrors) {
          correctDriversGuess(call);
        }
        switch (call) {
          case NEXT_LEADER_ENTERS -> {}
          case AUTOCOMMIT_OFF, AUTOCOMMIT_ON ->
              connection.setAutoCommit(call == Call.AUTOCOMMIT_ON);
          case COMMIT -> connection.commit();
          case ROLLBACK -> connection.rollback();
          case SET_SAVEPOINT -> savepoint = connection.setSavepoint("b");
          case ROLLBACK_TO_SAVEPOINT -> connection.rollback(present(savepoint));
          case RELEASE_SAVEPOINT -> connection.releaseSavepoint(present(savepoint));
          case READ_ONLY, READ_WRITE -> connection.setReadOnly(call == Call.READ_ONLY);
          case SERIALIZABLE ->
              connection.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
          case READ_COMMITTED ->
              connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
          case CLOSE_AND_BORROW -> {
            close();
            connection = source.getConnection();
            // HikariCP cannot reset read-only within a transaction of PostgreSQL, and then lends
            // the connection as it is. Only later steps would show that the work is still open.
            if (isPostgres && !connection.getAutoCommit()) {
              return "not reset";
            }
          }
          case INSERT_IN_PREPARED_BATCH -> {
            try (var insert = connection.prepareStatement(INSERT.replace(WORD, "?"))) {
              insert.setString(1, word);
              insert.addBatch();
              return Arrays.toString(insert.executeBatch());
            }
          }
          case INSERT_IN_CALLABLE -> {
            String routine = isPostgres ? "add_line" : "add_and_commit";
            try (CallableStatement insert = connection.prepareCall("{call " + routine + "(?)}")) {
              insert.setString(1, word);
              insert.execute();
            }
          }
          case OPEN_UPDATABLE_ROWS ->
              rows =
                  connection
                      .createStatement(
                          ResultSet.TYPE_SCROLL_INSENSITIVE, ResultSet.CONCUR_UPDATABLE)
                      .executeQuery("select id, token, word from line order by id");
          case INSERT_ROW -> {
            present(rows).moveToInsertRow();
            rows.updateLong("token", 1);
            rows.updateString("word", word);
            rows.insertRow();
          }
          case UPDATE_ROW -> {
            present(rows).moveToCurrentRow();
            rows.first();
            rows.updateString("word", word);
            rows.updateRow();
          }
          case LOCK_AND_UNLOCK_TABLES -> {
            execute(connection, "lock tables scratch write");
            execute(connection, "unlock tables");
          }
          case UNWRAP -> {
            unwrapped = connection.unwrap(Connection.class);
            driver = unwrapped;
          }
          case GET_STATEMENT_OF_ROWS -> {
            try (Statement query = connection.createStatement()) {
              driver = query.executeQuery("select 1").getStatement().getConnection();
            }
          }
          case INSERT_THROUGH_DRIVER -> {
            if (present(driver) instanceof PGConnection postgres) {
              String copy = "copy line (token, word) from stdin";
              postgres.getCopyAPI().copyIn(copy, new StringReader("1\t" + word));
            } else {
              execute(driver, INSERT.replace(WORD, "'" + word + "'"));
            }
          }
          case COMMIT_THROUGH_DRIVER -> present(unwrapped).commit();
          case ROLLBACK_THROUGH_DRIVER -> present(unwrapped).rollback();
        }
        return "ok";
      }

      private static <T> T present(T object) throws SQLException {
        if (object == null) {
          throw new SQLException("No earlier step has created the object.", "skipped");
        }
        return object;
      }

      @Override
      public void close() {
        unwrapped = null;
        driver = null;
        savepoint = null;
        rows = null;
        try {
          connection.close();
        } catch (SQLException e) {
          // The next leader has closed the connection.
        }
      }
    }
  }

  private static HikariDataSource poolOf(DataSource source) {
    HikariDataSource pool = new HikariDataSource();
    pool.setDataSource(source);
    pool.setMaximumPoolSize(1);
    return pool;
  }

  /* MySQL rounds the patience up to a second, which most programs would spend waiting. */
  private static <T> T withoutWaiting(Class<T> type, T target) {
    return Forwarding.proxy(
        type,
        (proxy, method, arguments) -> {
          if (method.getName().equals("prepareStatement")) {
            arguments[0] =
                ((String) arguments[0])
                    .replaceFirst("innodb_lock_wait_timeout = 1\\b", "innodb_lock_wait_timeout = 0")
                    .replace("get_lock(?, ?)", "get_lock(?, ? / 1000)");
          }
          Object result = Forwarding.call(target, method, arguments);
          return method.getName().equals("getConnection")
              ? withoutWaiting(Connection.class, (Connection) result)
              : result;
        });
  }

  @Nested
  class OnPostgres extends OnEveryDatabase {
    @AutoClose private static final PostgresServer server = PostgresServer.start();

    OnPostgres() {
      super(true);
    }

    @BeforeEach
    void lead() throws Exception {
      Ledger.on(server);
      String insert = INSERT.replace(WORD, "w");
      connect(
          server.dataSource(),
          "alter table line add primary key (id)",
          "create table if not exists scratch (a int)",
          "create or replace function add_line(w text) returns int language sql as $$ "
              + insert
              + " returning 1 $$",
          "create or replace procedure add_and_commit(w text) language plpgsql as $$ begin "
              + insert
              + "; commit; end $$");
    }
  }

  @Nested
  @NeedsMysql
  @ParameterizedClass
  @ValueSource(strings = {"mariadb", "mysql"})
  class OnMysql extends OnEveryDatabase {
    @AutoClose
    private static final MysqlServer server =
        MysqlServer.start("--log-bin-trust-function-creators");

    @Parameter String driver;

    OnMysql() {
      super(false);
    }

    @BeforeEach
    void lead() throws Exception {
      // The trigger below needs a variable that only MariaDB has.
      assumeFalse(MysqlServer.isMysql());
      String url = driver.equals("mysql") ? server.mysqlUrl() : server.url();
      Ledger.on(url);
      String insert = INSERT.replace(WORD, "w");
      String note =
          " on line for each row set new.token = if(@@in_transaction, 1, @@autocommit * -1)";
      connect(
          MysqlServer.dataSource(url + "&allowMultiQueries=true&socketTimeout=20000"),
          "create or replace table scratch (a int)",
          "create trigger inserted before insert" + note,
          "create trigger updated before update" + note,
          "create or replace function add_line(w text) returns int begin "
              + insert
              + "; return 1; end",
          "create or replace procedure add_and_commit(w text) begin " + insert + "; commit; end",
          "create or replace procedure begin_and_add(w text) begin start transaction; "
              + insert
              + "; end");
    }
  }
}
