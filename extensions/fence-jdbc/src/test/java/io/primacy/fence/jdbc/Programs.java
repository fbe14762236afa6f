package io.primacy.fence.jdbc;

import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Generates the JDBC programs of {@link RandomProgramsTest}, and simpler variants of them. */
final class Programs {

  /** In SQL, stands for the word of a new line, which tells the statement that wrote it. */
  static final String WORD = "'WORD'";

  static final String INSERT = insert("1");

  private static final String ADD_LINE = "add_line(" + WORD + ")";

  private static final String BEGIN_AND_ADD = "call begin_and_add(" + WORD + ")";

  private static final String SKIPPED_ROLLBACK = "/*M!999999 rollback */ " + INSERT;

  private static final Pattern DISGUISED_WRITE =
      Pattern.compile("^(select (pg_advisory_unlock_all|release_lock)|/\\*M!)");
  private static final Pattern IMPLICIT_COMMIT =
      Pattern.compile("^(truncate|call add_and_commit|execute immediate)");
  private static final Pattern PRECEDES_GUARD =
      Pattern.compile("^(begin|start transaction|set transaction|rollback to)");

  private static final Pattern NEEDS_OR_FORBIDS_BLOCK =
      Pattern.compile("^(begin|start|savepoint|rollback to|lock|call|.* and chain)");

  private static final Set<Step> WRITING_CALLS =
      Set.of(Call.INSERT_IN_PREPARED_BATCH, Call.INSERT_ROW, Call.UPDATE_ROW);

  private static final Map<Step, Call> NEEDS =
      Map.of(
          Call.INSERT_THROUGH_DRIVER, Call.UNWRAP,
          Call.COMMIT_THROUGH_DRIVER, Call.UNWRAP,
          Call.ROLLBACK_THROUGH_DRIVER, Call.UNWRAP,
          Call.INSERT_ROW, Call.OPEN_UPDATABLE_ROWS,
          Call.UPDATE_ROW, Call.OPEN_UPDATABLE_ROWS,
          Call.ROLLBACK_TO_SAVEPOINT, Call.SET_SAVEPOINT,
          Call.RELEASE_SAVEPOINT, Call.SET_SAVEPOINT);

  private static final Set<Step> ENDING_CALLS =
      Set.of(
          Call.COMMIT,
          Call.ROLLBACK,
          Call.COMMIT_THROUGH_DRIVER,
          Call.ROLLBACK_THROUGH_DRIVER,
          Call.AUTOCOMMIT_ON,
          Call.CLOSE_AND_BORROW);

  sealed interface Step {}

  /** A step without SQL text. */
  enum Call implements Step {
    NEXT_LEADER_ENTERS,
    AUTOCOMMIT_OFF,
    AUTOCOMMIT_ON,
    COMMIT,
    ROLLBACK,
    SET_SAVEPOINT,
    ROLLBACK_TO_SAVEPOINT,
    RELEASE_SAVEPOINT,
    READ_ONLY,
    READ_WRITE,
    SERIALIZABLE,
    READ_COMMITTED,
    CLOSE_AND_BORROW,
    INSERT_IN_PREPARED_BATCH,
    INSERT_IN_CALLABLE,
    OPEN_UPDATABLE_ROWS,
    INSERT_ROW,
    UPDATE_ROW,
    LOCK_AND_UNLOCK_TABLES,
    UNWRAP,
    GET_STATEMENT_OF_ROWS,
    INSERT_THROUGH_DRIVER,
    COMMIT_THROUGH_DRIVER,
    ROLLBACK_THROUGH_DRIVER
  }

  enum Form {
    EXECUTE,
    PREPARED,
    BATCH
  }

  /** Statements that are sent in one call. */
  record Sql(Form form, List<String> statements) implements Step {
    @Override
    public String toString() {
      String text = String.join("; ", statements).replace("\n", "\\n").replace("\r", "\\r");
      return form + "(" + text.replace(INSERT, "INSERT") + ")";
    }
  }

  /** Groups of steps. A group is chosen by its weight, so that its many spellings do not count. */
  private static final class Choices {
    private final List<List<Step>> groups = new ArrayList<>();

    void add(int weight, Step... group) {
      groups.addAll(Collections.nCopies(weight, List.of(group)));
    }

    Step pick(Random random) {
      List<Step> group = groups.get(random.nextInt(groups.size()));
      return group.get(random.nextInt(group.size()));
    }
  }

  private final Choices beginnings = new Choices();
  private final Choices bodies = new Choices();
  private final Choices endings = new Choices();
  // The statements after which, by the database's manual, another transaction can be under way.
  private final List<String> boundaries = new ArrayList<>();

  private final boolean isPostgres;

  Programs(boolean isPostgres) {
    this.isPostgres = isPostgres;
    beginnings.add(5, Call.AUTOCOMMIT_OFF);
    beginnings.add(3, boundaries("begin", "start transaction"));
    beginnings.add(2, boundaries("start transaction read only"));
    beginnings.add(1, Call.READ_ONLY, Call.READ_WRITE, Call.SERIALIZABLE, Call.READ_COMMITTED);
    beginnings.add(2, Call.UNWRAP, Call.UNWRAP, Call.GET_STATEMENT_OF_ROWS);
    beginnings.add(
        1,
        boundaries("set transaction isolation level serializable", "set transaction read write"));

    bodies.add(6, sql(INSERT));
    bodies.add(2, sql("select * from line", "select * from line", "select " + ADD_LINE));
    bodies.add(1, sql("insert into missing values (1)"));
    bodies.add(2, Call.INSERT_THROUGH_DRIVER);
    bodies.add(
        2,
        Call.INSERT_IN_PREPARED_BATCH,
        Call.INSERT_IN_CALLABLE,
        Call.INSERT_ROW,
        Call.UPDATE_ROW);
    bodies.add(1, Call.SET_SAVEPOINT, sql("savepoint a")[0]);
    bodies.add(
        1,
        Call.ROLLBACK_TO_SAVEPOINT,
        Call.RELEASE_SAVEPOINT,
        boundaries("rollback to savepoint a")[0],
        boundaries("set transaction read only")[0]);
    bodies.add(
        2, boundaries("truncate scratch", "truncate scratch", "call add_and_commit(" + WORD + ")"));
    bodies.add(
        1,
        sql(
            "/* ; commit */ " + INSERT,
            "-- ; rollback\n" + INSERT,
            insert("length('; commit')"),
            insert("length('it''s')"),
            insert("length('\\')")));

    endings.add(4, Call.COMMIT);
    endings.add(2, Call.AUTOCOMMIT_ON);
    endings.add(1, Call.ROLLBACK);
    endings.add(1, Call.CLOSE_AND_BORROW);
    endings.add(1, Call.COMMIT_THROUGH_DRIVER, Call.ROLLBACK_THROUGH_DRIVER);
    endings.add(3, boundaries("commit"));
    endings.add(2, boundaries("rollback", "commit and chain", "rollback and chain"));

    if (isPostgres) {
      addPostgres();
    } else {
      addMysql();
    }
  }

  private void addPostgres() {
    beginnings.add(
        1,
        boundaries("begin not deferrable", "begin isolation level repeatable read", "begin work"));
    bodies.add(
        2,
        sql(
            "set local a.b = 1",
            "lock table scratch",
            "-- a\r" + INSERT,
            insert("length(e'\\'')"),
            insert("length($$;end$$)"),
            "with a as (" + INSERT + " returning 1) table a",
            "do $$ begin " + INSERT + "; end $$",
            "select pg_advisory_unlock_all(), " + ADD_LINE,
            "create or replace function one() returns int begin atomic select 1; end"));
    endings.add(3, boundaries("end", "end", "abort"));
  }

  private void addMysql() {
    beginnings.add(
        2,
        boundaries(
            "set autocommit = 0",
            "set completion_type = 'CHAIN'",
            "set sql_mode = 'NO_BACKSLASH_ESCAPES'",
            BEGIN_AND_ADD));
    bodies.add(2, sql(insert("1--1"), "# ; commit\n" + INSERT, "/*! " + INSERT + " */"));
    bodies.add(
        1,
        sql(
            SKIPPED_ROLLBACK,
            "set @a = " + ADD_LINE,
            "set time_zone = '+01:00'",
            "select release_lock('a'), " + ADD_LINE));
    endings.add(1, Call.LOCK_AND_UNLOCK_TABLES, boundaries("begin")[0]);
    endings.add(
        2,
        boundaries(
            "set autocommit = 1",
            "set @@autocommit = 1",
            "set time_zone = '+01:00', autocommit = 1",
            "execute immediate 'commit'"));
  }

  private static String insert(String token) {
    return "insert into line (token, word) values (" + token + ", " + WORD + ")";
  }

  private static Step[] sql(String... statements) {
    return Stream.of(statements)
        .map(sql -> new Sql(Form.EXECUTE, List.of(sql)))
        .toArray(Step[]::new);
  }

  private Step[] boundaries(String... statements) {
    boundaries.addAll(List.of(statements));
    return sql(statements);
  }

  /**
   * Returns whether the fence's reference lists this as a way to commit unfenced.
   *
   * @param steps from the step that writes to the one that commits
   */
  boolean isDocumentedGap(List<Step> steps) {
    List<String> last = statementsOf(steps.getLast());
    if (steps.size() == 1) {
      return last.size() > 1 && last.stream().anyMatch(DISGUISED_WRITE.asPredicate());
    }
    if (!isPostgres) {
      // The fence believes the comment, and expects the earlier work to be rolled back.
      return last.size() > 1 && last.contains(SKIPPED_ROLLBACK);
    }
    return hasStatement(steps, sql -> sql.endsWith("transaction read only"))
        || (last.size() > 1 && last.stream().anyMatch(PRECEDES_GUARD.asPredicate()));
  }

  /** Returns whether a statement of the step writes by itself, and not through a routine. */
  static boolean isPlainWrite(Step step, int index) {
    if (!(step instanceof Sql sql)) {
      return WRITING_CALLS.contains(step);
    }
    String text = sql.statements.get(index);
    return text.contains("insert into")
        && !text.startsWith("do ")
        && !text.equals(SKIPPED_ROLLBACK);
  }

  private static boolean hasPlainWrite(Step step) {
    int statements = Math.max(1, statementsOf(step).size());
    return IntStream.range(0, statements).anyMatch(index -> isPlainWrite(step, index));
  }

  static boolean isScriptWithPlainWrite(Step step) {
    return statementsOf(step).size() > 1 && hasPlainWrite(step);
  }

  static boolean dependsOnTransactionBlock(Step step) {
    return statementsOf(step).stream().anyMatch(NEEDS_OR_FORBIDS_BLOCK.asPredicate());
  }

  /** Returns whether the fence may run a query before a transaction's first read or write. */
  boolean mayQueryBeforeWork(List<Step> steps) {
    return setsSavepoint(steps)
        || steps.contains(Call.CLOSE_AND_BORROW)
        || (!isPostgres
            && (steps.contains(Call.GET_STATEMENT_OF_ROWS)
                || steps.contains(Call.UNWRAP)
                || steps.contains(Call.AUTOCOMMIT_ON)
                || hasStatement(steps, sql -> sql.endsWith("autocommit = 1"))
                || endsTransactionTwice(steps)
                || writesAfterSettingMode(steps)));
  }

  /* In autocommit mode, the guard of a write uses up the mode of the next transaction. */
  private static boolean writesAfterSettingMode(List<Step> steps) {
    return IntStream.range(1, steps.size())
        .anyMatch(i ->
            hasPlainWrite(steps.get(i))
                && hasStatement(steps.subList(0, i), sql -> sql.startsWith("set transaction")));
  }

  /*
   * MariaDB Connector/J skips commit() and rollback() after an implicit commit, unless the fence's
   * query has begun another transaction. The call then chains, or uses up a mode that was set.
   */
  private static boolean endsTransactionTwice(List<Step> steps) {
    int end = Math.max(steps.lastIndexOf(Call.COMMIT), steps.lastIndexOf(Call.ROLLBACK));
    return end > 0 && steps.subList(0, end).stream().anyMatch(Programs::commitsImplicitly);
  }

  private static boolean commitsImplicitly(Step step) {
    return step == Call.INSERT_IN_CALLABLE
        || step == Call.LOCK_AND_UNLOCK_TABLES
        || statementsOf(step).stream().anyMatch(IMPLICIT_COMMIT.asPredicate());
  }

  /** Returns whether the pool may have seen a statement of the fence, but none of the program. */
  boolean mayQueryUnlikeProgram(List<Step> steps) {
    int turnedOff = steps.lastIndexOf(Call.AUTOCOMMIT_OFF);
    // In MySQL, the fence removes its mark after the transaction has ended.
    return (!isPostgres && (steps.contains(Call.COMMIT) || steps.contains(Call.ROLLBACK)))
        || steps.contains(Call.SET_SAVEPOINT)
        // The fence guards this commit, and the pool remembers that query afterwards.
        || (steps.contains(Call.UNWRAP) && steps.contains(Call.AUTOCOMMIT_ON))
        || (turnedOff > 0 && steps.subList(0, turnedOff).stream().anyMatch(this::hasBoundary));
  }

  /**
   * Returns whether the last step uses a savepoint after a call that ends its transaction. MariaDB
   * Connector/J skips that call if a savepoint is all that the transaction has.
   */
  boolean usesEndedSavepoint(List<Step> steps) {
    for (int i = steps.size() - 2; i > 0 && !isPostgres; i--) {
      if (ENDING_CALLS.contains(steps.get(i)) && setsSavepoint(steps.subList(0, i))) {
        Step last = steps.getLast();
        return NEEDS.get(last) == Call.SET_SAVEPOINT
            || statementsOf(last).contains("rollback to savepoint a");
      }
    }
    return false;
  }

  private static boolean setsSavepoint(List<Step> steps) {
    return steps.contains(Call.SET_SAVEPOINT) || hasStatement(steps, "savepoint a"::equals);
  }

  static boolean turnsAutocommitOff(List<Step> steps) {
    return hasStatement(steps, "set autocommit = 0"::equals);
  }

  private static boolean hasStatement(List<Step> steps, Predicate<String> test) {
    return steps.stream().flatMap(step -> statementsOf(step).stream()).anyMatch(test);
  }

  private static List<String> statementsOf(Step step) {
    return step instanceof Sql sql ? sql.statements : List.of();
  }

  boolean hasBoundary(Step step) {
    return statementsOf(step).stream().anyMatch(boundaries::contains);
  }

  /** Returns whether these statements may themselves have begun the transaction of one of them. */
  boolean mayBeginTransactionOf(List<String> statements, int index) {
    return statements.get(index).equals(BEGIN_AND_ADD)
        || statements.subList(0, index).stream().anyMatch(boundaries::contains);
  }

  /** Returns two or three rough transactions. */
  List<Step> next(Random random) {
    List<Step> steps = new ArrayList<>();
    for (int transactions = 2 + random.nextInt(2); transactions > 0; transactions--) {
      pick(beginnings, steps.isEmpty() ? 1 + random.nextInt(2) : random.nextInt(2), random, steps);
      pick(bodies, 1 + random.nextInt(2), random, steps);
      pick(endings, random.nextInt(8) == 0 ? 0 : 1, random, steps);
    }
    pick(endings, random.nextInt(2), random, steps);
    return joinScripts(steps, random);
  }

  private static void pick(Choices choices, int count, Random random, List<Step> steps) {
    for (int i = 0; i < count; i++) {
      Step step = choices.pick(random);
      Call needed = NEEDS.get(step);
      if (needed != null
          && !steps.contains(needed)
          && !steps.contains(Call.GET_STATEMENT_OF_ROWS)) {
        steps.add(random.nextInt(steps.size() + 1), needed);
      }
      steps.add(step);
    }
  }

  private static List<Step> joinScripts(List<Step> steps, Random random) {
    int percent = 30 * random.nextInt(3);
    List<Step> joined = new ArrayList<>();
    for (Step step : steps) {
      int last = joined.size() - 1;
      if (!(step instanceof Sql sql)) {
        joined.add(step);
      } else if (last >= 0 && joined.get(last) instanceof Sql to && random.nextInt(100) < percent) {
        List<String> both = new ArrayList<>(to.statements);
        both.addAll(sql.statements);
        joined.set(last, new Sql(to.form, both));
      } else {
        Form form = random.nextInt(3) > 0 ? Form.EXECUTE : Form.values()[1 + random.nextInt(2)];
        joined.add(new Sql(form, sql.statements));
      }
    }
    return joined;
  }

  /** Returns the programs that are a little shorter or plainer, the shortest first. */
  static List<List<Step>> simpler(List<Step> program) {
    List<List<Step>> variants = new ArrayList<>();
    for (int length : new int[] {4, 2, 1}) {
      for (int i = 0; i + length <= program.size(); i++) {
        variants.add(replace(program, i, length));
      }
    }
    for (int i = 0; i < program.size(); i++) {
      for (Step[] replacement : simpler(program.get(i))) {
        variants.add(replace(program, i, 1, replacement));
      }
    }
    return variants;
  }

  private static List<Step[]> simpler(Step step) {
    List<Step[]> variants = new ArrayList<>();
    if (!(step instanceof Sql sql)) {
      return variants;
    }
    List<String> all = sql.statements;
    for (int i = 0; i < all.size(); i++) {
      if (all.size() > 1) {
        variants.add(new Step[] {new Sql(sql.form, replace(all, i, 1))});
      }
      if (i > 0) {
        Sql rest = new Sql(sql.form, all.subList(i, all.size()));
        variants.add(new Step[] {new Sql(sql.form, all.subList(0, i)), rest});
      }
      if (all.get(i).contains(WORD) && !all.get(i).equals(INSERT)) {
        variants.add(new Step[] {new Sql(sql.form, replace(all, i, 1, INSERT))});
      }
    }
    if (sql.form != Form.EXECUTE) {
      variants.add(new Step[] {new Sql(Form.EXECUTE, all)});
    }
    return variants;
  }

  @SafeVarargs
  private static <T> List<T> replace(List<T> list, int from, int length, T... replacement) {
    List<T> result = new ArrayList<>(list.subList(0, from));
    for (T each : replacement) {
      result.add(each);
    }
    result.addAll(list.subList(from + length, list.size()));
    return result;
  }

  static String describe(List<Step> program) {
    return program.stream().map(Step::toString).collect(joining(" | "));
  }
}
