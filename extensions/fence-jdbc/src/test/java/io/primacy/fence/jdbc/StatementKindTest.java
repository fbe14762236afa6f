package io.primacy.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StatementKindTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          false | /* a /* commit; */ b */ (SELECT 1);                    | QUERY
          false | select ';commit', $a$;commit$a$, "b;end" -- ;commit    | QUERY
          false | select '\\'; commit                                    | QUERY, COMMIT
          false | select e'''\\'; commit'                                | QUERY
          true  | select '\\'; commit', `;commit` # ;commit              | QUERY
          false | select 'unfinished; commit                             | QUERY
          false | with a as (select 1 for update) table a                | QUERY
          false | with a as (delete from b) select 1                     | CHANGE
          false | set local a.b = 1; SET  TRANSACTION READ ONLY          | SETTING, MODE
          false | set local role north; lock table a                     | PREPARATION, PREPARATION
          false | begin isolation level serializable; update a; end      | BEGIN, CHANGE, COMMIT
          false | commit and chain; rollback and no chain                | COMMIT, BEGIN, ROLLBACK
          false | rollback work to savepoint a                           | ROLLBACK_TO_SAVEPOINT
          false | create function f() begin atomic select 1; end         | OTHER, OTHER
          true  | begin not atomic delete from a; end                    | OTHER, OTHER
          true  | set statement a = 1 for delete from b                  | CHANGE
          true  | set statement a = 1 for call b()                       | OTHER
          true  | /*!50000 commit */                                     | COMMIT
          true  | set autocommit = 1                                     | COMMIT
          true  | set autocommit = @old; set a = 1, autocommit = 1       | POSSIBLE_COMMIT, POSSIBLE_COMMIT
          true  | set autocommit = 0; set @@autocommit = 1               | SETTING, OTHER
          true  | select 1--1; commit                                    | QUERY, COMMIT
          false | begin not deferrable; truncate a; end                  | BEGIN, OTHER, COMMIT
          true  | set @a = book(); /* /* */ commit                       | QUERY, COMMIT
          false | abort; start transaction                               | ROLLBACK, BEGIN
          true  | {call pay(?)}                                          | OTHER
          """)
  void keywordsCountOnlyOutsideQuotesAndComments(boolean isMysql, String sql, String kinds) {
    assertThat(StatementKind.allIn(sql, isMysql)).hasToString("[" + kinds + "]");
  }

  @ParameterizedTest
  @CsvSource({
    "begin, true",
    "lock tables a write, true",
    "truncate a, true",
    "set autocommit = @old, true",
    "commit; rollback, true",
    "rollback; truncate a, false",
    "update a set b = 1; select 1, false"
  })
  void manyStatementsCommitEarlierWorkInMysql(String sql, boolean canCommit) {
    assertThat(StatementKind.canCommitInMysql(StatementKind.allIn(sql, true))).isEqualTo(canCommit);
  }
}
