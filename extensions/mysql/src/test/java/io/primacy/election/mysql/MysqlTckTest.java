package io.primacy.election.mysql;

import io.primacy.election.tck.BackendHarness;
import io.primacy.election.tck.ElectionTck;
import io.primacy.mysql.NeedsMysql;
import io.primacy.testing.NeedsLinux;
import org.junit.jupiter.api.Tag;

@Tag("service")
@NeedsLinux("prlimit")
@NeedsMysql
final class MysqlTckTest extends ElectionTck {

  @Override
  protected BackendHarness harness() throws Exception {
    return new MysqlHarness();
  }
}
