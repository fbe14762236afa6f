package io.primacy.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.spi.BlockingBackend.RecordConnection;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.testing.DefaultMethods;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A store that lacks an optional feature inherits methods that find nothing. */
class DefaultMethodsTest {

  @Test
  void aMinimalStoreKnowsNoVotersOrAuthorsAndCannotList() throws Exception {
    ElectionBackend store = DefaultMethods.of(ElectionBackend.class);

    assertThat(store.voters()).isCompletedWithValue(List.of());
    assertThat(store.authors(new RecordKey("elections", "ledger"))).isCompletedWithValue(Map.of());
    RecordConnection connection = DefaultMethods.of(RecordConnection.class);
    assertThat(connection.list(10)).isEmpty();
    assertThat(connection.openSessionsAfter("", 10)).isEmpty();
  }
}
