package io.primacy.election.tck;

import static io.primacy.testing.Await.await;

import io.primacy.election.spi.ElectionBackend.RecordKey;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/** Redis with the last server as its primary. Each of three servers also runs a Sentinel. */
class RedisHarness extends ServersHarness {

  RedisHarness(int servers, boolean readsFromReplica) {
    super(new RedisStore(readsFromReplica), servers);
  }

  private Server primary() {
    return servers().getLast();
  }

  private boolean hasSentinels() {
    return servers().size() > 2;
  }

  @Override
  protected void prepare(Server server) throws IOException {
    Files.writeString(
        server.directory().resolve("redis.conf"),
        """
        bind 127.0.0.1
        port %d
        appendonly yes
        appendfsync always
        repl-diskless-sync-delay 0
        %s
        """
            .formatted(
                server.port(),
                server == primary() ? "" : "replicaof 127.0.0.1 " + primary().port()));
    Files.writeString(
        server.directory().resolve("sentinel.conf"),
        """
        bind 127.0.0.1
        port %d
        sentinel monitor store 127.0.0.1 %d 2
        sentinel down-after-milliseconds store 3000
        sentinel failover-timeout store 4000
        """
            .formatted(server.port("sentinel"), primary().port()));
  }

  @Override
  protected List<String> command(Server server) {
    String sentinel = hasSentinels() ? "redis-server sentinel.conf --sentinel & " : "";
    String script = "cd \"$0\" || exit; " + sentinel + "exec redis-server redis.conf";
    return List.of("sh", "-c", script, server.directory().toString());
  }

  @Override
  public void start() throws Exception {
    super.start();
    for (Server server : servers()) {
      await(server + " knows the others").ignoreExceptions().until(() -> hasJoined(server));
    }
  }

  private boolean hasJoined(Server server) throws IOException {
    call(primary().port(), "SET", "replicated", "yes");
    return !call(server.port(), "GET", "replicated").isEmpty()
        && (!hasSentinels() || (knowsTwo(server, "REPLICAS") && knowsTwo(server, "SENTINELS")));
  }

  private boolean knowsTwo(Server server, String kind) throws IOException {
    return Collections.frequency(call(server.port("sentinel"), "SENTINEL", kind, "store"), "name")
        == 2;
  }

  @Override
  protected String version() throws IOException {
    return run("redis-server", "--version");
  }

  @Override
  public Map<String, String> settings(String node) {
    return Map.of("servers", connect(node));
  }

  @Override
  public void deleteRecord(String namespace, RecordKey key) throws IOException {
    call(primary().port(), "DEL", namespace + "/" + key);
  }

  private List<String> call(int port, String... words) throws IOException {
    try (RedisStore.Wire wire = new RedisStore.Wire(port, eventually())) {
      return wire.call(words);
    }
  }
}
