package io.primacy.fence.jdbc;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Classifies an SQL statement by its keywords, so that {@link ConnectionGuard} can decide when to
 * guard a transaction, that is, when to run the query that checks the leader's token.
 */
enum StatementKind {
  /** {@code SELECT} and the like, which can still write through a function. */
  QUERY,
  /** {@code INSERT}, {@code UPDATE} and the like. */
  CHANGE,
  /** DDL, procedures, and whatever is not recognized. */
  OTHER,
  /**
   * Session housekeeping: {@code SET}, {@code SHOW} or the release of a lock. It is not guarded,
   * because it changes no data, and may have to clean up after the leadership has ended.
   */
  SETTING,
  /**
   * {@code SET ROLE} and {@code LOCK}, which applications run before their first query fixes the
   * transaction's snapshot. The guard is a query, so it waits until after them, unless the
   * transaction is required to be guarded.
   */
  PREPARATION,
  /**
   * A {@code SET} that names {@code autocommit} among other variables, or with a computed value.
   */
  POSSIBLE_COMMIT,
  /** {@code SET TRANSACTION}. It must precede all queries, so the guard has to run after it. */
  MODE,
  BEGIN,
  COMMIT,
  ROLLBACK,
  ROLLBACK_TO_SAVEPOINT;

  private static final Set<StatementKind> COMMITTING_IN_MYSQL =
      Set.of(COMMIT, POSSIBLE_COMMIT, BEGIN, PREPARATION, OTHER);

  private static final Set<String> CHANGES = Set.of("insert", "update", "delete", "merge");
  private static final Set<String> WRITING_VERBS =
      Set.of("insert", "update", "delete", "merge", "replace");
  private static final Set<String> AUTOCOMMIT = Set.of("autocommit", "@@autocommit");
  private static final Set<String> UNLOCKS =
      Set.of("release_lock", "pg_advisory_unlock", "pg_advisory_unlock_all");

  /* Anything else after BEGIN is a block of procedural code. */
  private static final Set<String> AFTER_BEGIN =
      Set.of("", "work", "transaction", "isolation", "read", "deferrable");

  /** Returns whether the statement can read or write data, and so needs a guard. */
  boolean isWork() {
    return this == QUERY || this == CHANGE || this == OTHER;
  }

  /** Returns whether the statement only changes the session, so that a guard may precede it. */
  boolean isSessionChange() {
    return this == SETTING || this == PREPARATION || this == POSSIBLE_COMMIT;
  }

  boolean endsTransaction() {
    return this == COMMIT || this == ROLLBACK;
  }

  /**
   * Returns whether these statements can commit earlier work in MySQL, where even {@code BEGIN},
   * {@code LOCK} and DDL do.
   */
  static boolean canCommitInMysql(List<StatementKind> kinds) {
    return kinds.indexOf(ROLLBACK) != 0 && !Collections.disjoint(kinds, COMMITTING_IN_MYSQL);
  }

  /** Returns the kinds of the statements in a text, in their order. */
  static List<StatementKind> allIn(String sql, boolean isMysql) {
    List<StatementKind> kinds = new ArrayList<>(1);
    SqlWords words = new SqlWords(sql, isMysql);
    boolean isInRoutine = false;
    do {
      String first = words.next();
      // END means COMMIT only in PostgreSQL, and only if it does not close the body of a routine.
      if (first.equals("end") && (isMysql || isInRoutine)) {
        kinds.add(OTHER);
        isInRoutine = false;
      } else if (first.equals("create")) {
        kinds.add(OTHER);
        isInRoutine = Collections.indexOfSubList(words.rest(), List.of("begin", "atomic")) >= 0;
      } else if (!first.isEmpty()) {
        add(first, words, kinds);
      }
    } while (words.nextStatement());
    return kinds;
  }

  private static void add(String first, SqlWords words, List<StatementKind> kinds) {
    switch (first) {
      case "commit", "end" -> addEnd(COMMIT, words.rest(), kinds);
      case "rollback", "abort" -> addEnd(ROLLBACK, words.rest(), kinds);
      default -> kinds.add(classify(first, words));
    }
  }

  private static void addEnd(StatementKind end, List<String> rest, List<StatementKind> kinds) {
    kinds.add(rest.contains("to") ? ROLLBACK_TO_SAVEPOINT : end);
    // AND CHAIN starts a new transaction, but AND NO CHAIN does not.
    if (rest.indexOf("chain") == rest.indexOf("and") + 1) {
      kinds.add(BEGIN);
    }
  }

  private static StatementKind classify(String first, SqlWords words) {
    return switch (first) {
      case "select" -> UNLOCKS.contains(words.next()) ? SETTING : QUERY;
      case "do" -> UNLOCKS.contains(words.next()) ? SETTING : OTHER;
      case "table", "values" -> QUERY;
      case "with" -> hasChange(words.rest()) ? CHANGE : QUERY;
      case "show", "reset", "use", "unlock" -> SETTING;
      case "set" -> classifySet(words);
      case "lock" -> PREPARATION;
      case "begin" -> {
        String next = words.next();
        yield AFTER_BEGIN.contains(next.equals("not") ? words.next() : next) ? BEGIN : OTHER;
      }
      case "start" -> words.next().equals("transaction") ? BEGIN : OTHER;
      default -> WRITING_VERBS.contains(first) ? CHANGE : OTHER;
    };
  }

  private static boolean hasChange(List<String> words) {
    String previous = "";
    for (String word : words) {
      // FOR UPDATE and FOR NO KEY UPDATE only lock rows.
      if (CHANGES.contains(word) && !previous.equals("for") && !previous.equals("key")) {
        return true;
      }
      previous = word;
    }
    return false;
  }

  private static StatementKind classifySet(SqlWords words) {
    String name = words.next();
    while (name.equals("local") || name.equals("session")) {
      name = words.next();
    }
    return switch (name) {
      case "transaction",
          "transaction_isolation",
          "transaction_read_only",
          "transaction_deferrable" ->
          MODE;
      case "role", "authorization" -> PREPARATION;
      case "statement" -> {
        // MariaDB's SET STATEMENT ... FOR runs any statement.
        List<String> rest = words.rest();
        int verb = rest.indexOf("for") + 1;
        yield verb < rest.size() && WRITING_VERBS.contains(rest.get(verb)) ? CHANGE : OTHER;
      }
      case "autocommit" -> classifyAutocommit(words.next());
      default -> {
        boolean namesAutocommit =
            Stream.concat(Stream.of(name), words.rest().stream()).anyMatch(AUTOCOMMIT::contains);
        // A user variable's value can come from a function that writes.
        if (name.startsWith("@")) {
          yield namesAutocommit ? OTHER : QUERY;
        }
        yield namesAutocommit ? POSSIBLE_COMMIT : SETTING;
      }
    };
  }

  private static StatementKind classifyAutocommit(String value) {
    return switch (value) {
      case "1", "on", "true" -> COMMIT;
      case "0", "off", "false" -> SETTING;
      default -> POSSIBLE_COMMIT;
    };
  }
}
