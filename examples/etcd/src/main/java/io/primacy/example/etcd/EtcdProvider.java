package io.primacy.example.etcd;

import static java.util.stream.Collectors.toSet;

import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.Capability;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.spi.Setting;
import io.primacy.election.spi.Settings;
import java.net.URI;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The provider {@code etcd}. */
public final class EtcdProvider implements ElectionProvider {

  static final Setting<List<URI>> ENDPOINTS =
      Setting.of(
          "endpoints", "the servers", "write host:port,host:port", EtcdProvider::parseEndpoints);

  private static List<URI> parseEndpoints(String text) {
    List<URI> endpoints =
        Stream.of(text.split(",")).map(each -> URI.create("http://" + each.strip())).toList();
    if (endpoints.stream().anyMatch(each -> each.getHost() == null || each.getPort() < 0)) {
      throw new IllegalArgumentException();
    }
    return endpoints;
  }

  @Override
  public String name() {
    return "etcd";
  }

  @Override
  public List<Setting<?>> settings() {
    return List.of(ENDPOINTS);
  }

  @Override
  public Set<String> servers(Settings settings) {
    return settings.get(ENDPOINTS).stream().map(URI::getAuthority).collect(toSet());
  }

  @Override
  public Set<Capability> capabilities() {
    return EnumSet.allOf(Capability.class);
  }

  @Override
  public ElectionBackend open(BackendContext context) {
    return new EtcdBackend(context, context.settings().get(ENDPOINTS));
  }
}
