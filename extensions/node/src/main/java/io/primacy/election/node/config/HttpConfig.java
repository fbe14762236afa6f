package io.primacy.election.node.config;

import static java.util.Objects.requireNonNull;

import io.primacy.election.service.internal.config.Section;
import io.primacy.election.spi.Setting;
import java.util.List;
import java.util.Optional;

/**
 * Where a process answers load balancers, probes and Prometheus: {@code primacy.http}.
 *
 * @param bind the address or host name to listen on; {@code 0.0.0.0} means all interfaces
 * @param port 1 to 65535
 * @param names additional host names under which the status page may be opened
 */
public record HttpConfig(String bind, int port, List<String> names) {

  private static final Setting<Integer> PORT =
      Setting.integer("port", "the TCP port that answers balancers, probes and Prometheus")
          .checked(port ->
              Section.require(port >= 1 && port <= 65_535, "write a number from 1 to 65535"));
  private static final Setting<String> BIND =
      Setting.text("bind", "the local address to listen on")
          .checked(bind ->
              Section.require(
                  !bind.matches("[^:]*:\\d+"),
                  "write only the address here, and set the port with 'port'"))
          .checked(bind ->
              Section.require(
                  !bind.matches(".*[/*].*"),
                  "write only an address, for example 0.0.0.0 for all of this machine"))
          .withDefault("127.0.0.1");

  private static final Setting<List<String>> NAMES =
      Setting.list("names", "additional host names under which the status page may be opened")
          .checked(names ->
              Section.require(
                  names.stream().allMatch(name -> name.matches("[\\p{L}\\p{N}._-]+")),
                  "write host names without a port, separated by commas"))
          .withDefault(List.of());

  static Optional<HttpConfig> read(Section primacy) {
    return primacy
        .find("http", "for example { port = 8440 }")
        .flatMap(section -> section.read(List.of(PORT, BIND, NAMES)))
        .map(settings ->
            new HttpConfig(settings.get(BIND), settings.get(PORT), settings.get(NAMES)));
  }

  public HttpConfig {
    requireNonNull(bind, "bind");
    names = List.copyOf(names);
  }

  public HttpConfig(String bind, int port) {
    this(bind, port, List.of());
  }

  /** Returns {@code host:port}, with an IPv6 address in brackets as in a URL. */
  public String address() {
    return (bind.contains(":") ? "[" + bind + "]" : bind) + ":" + port;
  }
}
