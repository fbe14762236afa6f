package io.primacy.election.kubernetes.internal.config;

import io.primacy.election.kubernetes.internal.IpAddress;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.URI;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Chooses a proxy from the variables HTTPS_PROXY and NO_PROXY, as {@code kubectl} does. */
final class ProxyVariables {

  private static final Pattern CIDR = Pattern.compile("(.+)/(\\d{1,3})");
  private static final Pattern WITH_PORT = Pattern.compile("(\\[.*]|[^:]*):(\\d+)");

  private ProxyVariables() {}

  /**
   * Returns the proxy for a server. Loopback addresses, the only ones that may use plain HTTP, are
   * never proxied.
   */
  static Optional<URI> proxyFor(Route route, Function<String, @Nullable String> variables) {
    String host = route.server().getHost().toLowerCase(Locale.ROOT);
    boolean isExempt =
        IpAddress.isLoopback(host)
            || Stream.of(variable("NO_PROXY", variables).toLowerCase(Locale.ROOT).split(",", -1))
                .anyMatch(entry -> matches(entry.strip(), host, route.port()));
    String proxy = variable("HTTPS_PROXY", variables);
    return isExempt || proxy.isEmpty()
        ? Optional.empty()
        : Route.parseProxy(proxy.contains("://") ? proxy : "http://" + proxy);
  }

  private static String variable(String name, Function<String, @Nullable String> variables) {
    return Stream.of(name, name.toLowerCase(Locale.ROOT))
        .flatMap(each -> Stream.ofNullable(variables.apply(each)))
        .filter(value -> !value.isEmpty())
        .findFirst()
        .orElse("");
  }

  /*
   * Matches one NO_PROXY entry: a CIDR block, "*", or an IP address or domain with an optional
   * port.
   */
  private static boolean matches(String entry, String host, int port) {
    Optional<InetAddress> address = IpAddress.parse(host);
    Matcher network = CIDR.matcher(entry);
    if (network.matches()) {
      Optional<InetAddress> first = IpAddress.parse(network.group(1));
      return address.isPresent()
          && first.isPresent()
          && haveSamePrefix(address.get(), first.get(), Integer.parseInt(network.group(2)));
    }
    Matcher withPort = WITH_PORT.matcher(entry);
    if (withPort.matches()) {
      return withPort.group(2).equals(Integer.toString(port))
          && matches(withPort.group(1), host, port);
    }
    if (entry.isEmpty() || entry.equals("*")) {
      return !entry.isEmpty();
    }
    if (address.isPresent()) {
      return address.equals(IpAddress.parse(entry));
    }
    // A leading dot matches only subdomains.
    String domain = entry.replaceFirst("^\\*\\.", ".");
    return domain.startsWith(".") ? host.endsWith(domain) : ("." + host).endsWith("." + domain);
  }

  private static boolean haveSamePrefix(InetAddress one, InetAddress other, int bits) {
    byte[] first = one.getAddress();
    byte[] second = other.getAddress();
    int differing = new BigInteger(1, first).xor(new BigInteger(1, second)).bitLength();
    return first.length == second.length && differing <= first.length * 8 - bits;
  }
}
