package io.primacy.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Each guard is written out in full, so one of them could lose a clause that the others keep. */
class GuardStatementsTest {

  @Test
  void eachPostgresGuardLocksWhatItReadsAndNoticesARestore() throws Exception {
    assertThat(queriesOf(PostgresGuard.class))
        .hasSize(8)
        .allSatisfy(sql -> {
          assertThat(sql).contains("pg_indexes_size(tableoid) > 0");
          assertThat(sql).containsAnyOf("for share", "for update skip locked");
          assertThat(sql).doesNotContain("key share", "no key update");
        })
        .filteredOn(sql -> sql.contains("primacy_fence_slot"))
        .hasSize(4)
        .allSatisfy(sql ->
            assertThat(sql).contains("s.election = f.election", "limit 1 for update skip locked"));
  }

  @Test
  void eachMysqlGuardLocksTheRow() throws Exception {
    assertThat(queriesOf(MysqlGuard.class))
        .hasSize(2)
        .allSatisfy(sql -> assertThat(sql).endsWith("where election = ? lock in share mode"));
  }

  private static List<String> queriesOf(Class<?> guard) throws IllegalAccessException {
    List<String> queries = new ArrayList<>();
    for (Field field : guard.getDeclaredFields()) {
      field.setAccessible(true);
      if (Modifier.isStatic(field.getModifiers())
          && field.get(null) instanceof String sql
          && sql.contains("from primacy_fence")) {
        queries.add(sql);
      }
    }
    return queries;
  }
}
