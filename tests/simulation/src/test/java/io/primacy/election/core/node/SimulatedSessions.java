package io.primacy.election.core.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.primacy.election.core.node.ReplicatedDatabase.Data;
import io.primacy.election.core.node.ReplicatedDatabase.Server;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.SharedSessions;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The sessions in a {@link ReplicatedDatabase}, as one client sees them. */
final class SimulatedSessions implements SharedSessions {

  int rowsRead;
  private final ReplicatedDatabase.Client client;
  private final Supplier<Server> server;

  /**
   * @param checksServer false for a wrong backend, which also uses a store that needs a recovery
   */
  SimulatedSessions(ReplicatedDatabase.Client client, boolean checksServer) {
    this.client = client;
    this.server = checksServer ? client::trusted : client::primary;
  }

  @Override
  public CompletionStage<Map<String, StoredRecord>> after(String node, int limit) {
    String own = client.namespace + "/sessions/" + node;
    return client.send(() -> {
      TreeMap<String, StoredRecord> all = new TreeMap<>(server.get().data().records());
      Map<String, StoredRecord> ring = new LinkedHashMap<>();
      Stream.concat(all.tailMap(own, false).keySet().stream(), all.headMap(own).keySet().stream())
          .filter(path -> path.contains("/sessions/"))
          .filter(path -> new String(all.get(path).value(), UTF_8).contains(OPEN))
          .limit(limit)
          .forEach(path -> ring.put(path, all.get(path)));
      rowsRead += ring.size();
      return ring;
    });
  }

  @Override
  public CompletionStage<Boolean> close(String path, StoredRecord seen, byte[] closed) {
    return client.send(() -> {
      Server target = server.get();
      Data data = target.data();
      Map<String, StoredRecord> records = new HashMap<>(data.records());
      boolean isClosed = records.replace(path, seen, new StoredRecord(seen.version() + 1, closed));
      target.set(data.owner(), data.lastVersion() + 1, records, data.progress());
      return isClosed;
    });
  }
}
