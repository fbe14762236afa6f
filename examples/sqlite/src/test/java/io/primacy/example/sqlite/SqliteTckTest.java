package io.primacy.example.sqlite;

import io.primacy.election.tck.BackendHarness;
import io.primacy.election.tck.ElectionTck;
import org.junit.jupiter.api.Tag;

/** Certifies the store, which takes minutes. {@link SharedFileTest} is the quick test. */
@Tag("soak")
final class SqliteTckTest extends ElectionTck {

  @Override
  protected BackendHarness harness() throws Exception {
    return new SqliteHarness();
  }
}
