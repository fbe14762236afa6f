package org.shelf;

import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.tck.ContainersHarness;
import java.util.Map;
import org.testcontainers.containers.GenericContainer;

/** Starts servers in containers for the compatibility kit. */
final class ShelfContainers extends ContainersHarness {

  private static final int SERVERS = 0; // Replace: 1, or 3 if the servers form a cluster.
  private static final int PORT = 7000; // Replace: the port for clients, inside the container.

  ShelfContainers() {
    super(new ShelfProvider(), SERVERS, PORT);
  }

  @Override
  protected GenericContainer<?> container(Server server) {
    // Replace: the image and its configuration. The server must listen on 0.0.0.0.
    return new GenericContainer<>("shelf:1.0")
        .withEnv("NAME", server.name())
        .withEnv("PEERS", members(each -> each.name() + ":" + PORT));
  }

  @Override
  protected Server leader() throws Exception {
    // Replace, for a cluster: ask the servers which one leads. Until then, the kit targets each
    // server in turn, which takes longer.
    return super.leader();
  }

  @Override
  public Map<String, String> settings(String node) {
    return Map.of("servers", SERVERS == 0 ? "127.0.0.1:1" : connect(node));
  }

  @Override
  public void deleteRecord(String namespace, RecordKey key) throws Exception {
    // Replace: delete the record like an operator, with a client for connect() or with a tool in
    // the image: servers().get(0).run("shelf-cli", "delete", namespace + "/" + key).
    throw new UnsupportedOperationException("not implemented");
  }
}
