package org.shelf;

import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.tck.ServersHarness;
import java.util.List;
import java.util.Map;

/** Starts servers for the compatibility kit. */
final class ShelfHarness extends ServersHarness {

  private static final int SERVERS = 0; // Replace: 1, or 3 if the servers form a cluster.

  ShelfHarness() {
    super(new ShelfProvider(), SERVERS);
  }

  @Override
  protected List<String> command(Server server) {
    return List.of("shelf-server", "--port=" + server.port(), "--data=" + server.directory());
  }

  @Override
  protected String version() throws Exception {
    return "shelf, unknown version"; // Replace: delete this method if --version prints the version.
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
    // Replace: delete the record like an operator, with a tool or a client for connect().
    throw new UnsupportedOperationException("not implemented");
  }
}
