package io.primacy.election.kubernetes;

import io.primacy.election.kubernetes.internal.leases.LeaseObject;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.tck.Outage;
import io.primacy.election.tck.ServersHarness;
import io.primacy.kubernetes.KubernetesServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the kit on one API server with one etcd, with the service account of the example. The nodes
 * use a {@link PlainPort}; with {@code -Dkubernetes.tls=true}, they use HTTPS.
 */
final class KubernetesHarness extends ServersHarness {

  private static final boolean USES_TLS = Boolean.getBoolean("kubernetes.tls");

  private KubernetesServer program;
  private @Nullable Process plain;

  KubernetesHarness() {
    super(new KubernetesProvider(), 1);
  }

  /* The port for clients is the one behind the proxies. */
  @Override
  protected void prepare(Server server) throws Exception {
    int port = USES_TLS ? server.port() : server.port("tls");
    program =
        new KubernetesServer(server.directory(), port, server.port("etcd"), server.port("peers"));
    plain = USES_TLS ? null : PlainPort.open(server.port(), program);
  }

  @Override
  protected List<String> command(Server server) {
    return program.command();
  }

  @Override
  protected boolean isReady(Server server) throws Exception {
    return program.isReady();
  }

  @Override
  protected String version() throws Exception {
    return program.version();
  }

  /* Versions begin at a time of the API server, and count from there. */
  @Override
  public boolean hasHybridClock() {
    return true;
  }

  @Override
  public Map<String, String> settings(String node) {
    Path file = servers().get(0).directory().resolve(node + ".yaml");
    try {
      Files.writeString(
          file, program.kubeconfig((USES_TLS ? "https://" : "http://") + connect(node)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return Map.of("kubeconfig", file.toString());
  }

  @Override
  public Map<String, String> unusableSettings() {
    return Map.of("kubeconfig", "/no/such/file", "context", "missing");
  }

  @Override
  public LongSupplier countRequests(String node, byte[] content) {
    return super.countRequests(node, Base64.getEncoder().encode(content));
  }

  @Override
  public void deleteRecord(String namespace, RecordKey key) throws Exception {
    program.delete(LeaseObject.name(namespace + "/" + key));
  }

  @Override
  public void compactLog() throws Exception {
    program.compact();
  }

  @Override
  public Outage refuseWrites(String namespace) throws Exception {
    return program.refuseWrites(LeaseObject.NAMESPACE_LABEL, LeaseObject.label(namespace))::close;
  }

  @Override
  public void close() throws Exception {
    if (plain != null) {
      plain.destroy();
    }
    super.close();
  }
}
