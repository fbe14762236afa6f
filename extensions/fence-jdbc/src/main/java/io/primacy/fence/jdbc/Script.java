package io.primacy.fence.jdbc;

import static io.primacy.fence.jdbc.StatementKind.BEGIN;
import static io.primacy.fence.jdbc.StatementKind.CHANGE;
import static io.primacy.fence.jdbc.StatementKind.COMMIT;
import static io.primacy.fence.jdbc.StatementKind.MODE;
import static io.primacy.fence.jdbc.StatementKind.ROLLBACK;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The statements of one JDBC call: usually one, but a string or a batch can have several. A guard
 * can run only before the call, so this class says whether that is enough.
 */
record Script(List<String> texts, List<StatementKind> kinds, boolean isMysql) {

  /** In which transaction a call commits a {@code CHANGE} of its own. */
  enum Commits {
    NO_CHANGE,
    /** Only in the transaction with which the call starts, as in {@code INSERT ...; COMMIT}. */
    IN_FIRST_TRANSACTION,
    /** After that transaction has ended, as in {@code COMMIT; INSERT ...}. */
    IN_LATER_TRANSACTION
  }

  static Script of(List<String> texts, boolean isMysql) {
    List<StatementKind> kinds = new ArrayList<>(1);
    texts.forEach(sql -> kinds.addAll(StatementKind.allIn(sql, isMysql)));
    return new Script(texts, kinds, isMysql);
  }

  boolean hasWork() {
    return kinds.stream().anyMatch(StatementKind::isWork);
  }

  boolean hasChange() {
    return kinds.contains(CHANGE);
  }

  boolean setsMode() {
    return kinds.contains(MODE);
  }

  /** Follows PostgreSQL's rules: what no {@code BEGIN} precedes commits at the end of the call. */
  Commits commits(boolean isInTransaction) {
    Commits committed = Commits.NO_CHANGE;
    Commits pending = Commits.NO_CHANGE;
    Commits current = Commits.IN_FIRST_TRANSACTION;
    boolean isOpen = isInTransaction;
    for (StatementKind kind : kinds) {
      if (kind == CHANGE) {
        pending = current;
      } else if (kind == BEGIN) {
        isOpen = true;
      } else if (kind.endsTransaction()) {
        committed = kind == COMMIT && pending != Commits.NO_CHANGE ? pending : committed;
        pending = Commits.NO_CHANGE;
        current = Commits.IN_LATER_TRANSACTION;
        isOpen = false;
      }
    }
    return isOpen || pending == Commits.NO_CHANGE ? committed : pending;
  }

  /** Returns whether a statement after the first change can commit it in MySQL. */
  boolean canCommitChangeInMysql() {
    return hasChange()
        && StatementKind.canCommitInMysql(kinds.subList(kinds.indexOf(CHANGE), kinds.size()));
  }

  boolean locksMysqlTables() {
    return isMysql && kinds.contains(StatementKind.PREPARATION) && hasWord("lock");
  }

  boolean leavesTransactionOpen() {
    return kinds.lastIndexOf(BEGIN)
        > Math.max(kinds.lastIndexOf(COMMIT), kinds.lastIndexOf(ROLLBACK));
  }

  /** Returns the {@code BEGIN} with which the call starts, with its modes. */
  Optional<String> leadingBegin() {
    return Optional.of(String.join(" ", new SqlWords(texts.getFirst(), isMysql).rest()))
        .filter(first -> kinds.getFirst() == BEGIN && !first.isEmpty());
  }

  /** Returns whether a word occurs outside quotes and comments. */
  boolean hasWord(String word) {
    for (String sql : texts) {
      SqlWords words = new SqlWords(sql, isMysql);
      do {
        if (words.rest().contains(word)) {
          return true;
        }
      } while (words.nextStatement());
    }
    return false;
  }
}
