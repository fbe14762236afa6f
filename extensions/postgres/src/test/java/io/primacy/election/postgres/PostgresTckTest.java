package io.primacy.election.postgres;

import io.primacy.election.tck.BackendHarness;
import io.primacy.election.tck.ElectionTck;
import io.primacy.testing.NeedsLinux;
import org.junit.jupiter.api.Tag;

@Tag("service")
@NeedsLinux("prlimit")
final class PostgresTckTest extends ElectionTck {

  @Override
  protected BackendHarness harness() throws Exception {
    return new PostgresHarness();
  }
}
