package io.primacy.election.atomix;

import io.primacy.election.tck.BackendHarness;
import io.primacy.election.tck.ElectionTck;
import org.junit.jupiter.api.Tag;

/**
 * .ci/run has only four of its rules, because this store is no longer developed, only maintained.
 */
@Tag("soak")
final class AtomixTckTest extends ElectionTck {

  @Override
  protected BackendHarness harness() throws Exception {
    return new ClientsHarness();
  }
}
