package io.primacy.election.zookeeper;

import io.primacy.election.spi.Settings;
import io.primacy.election.spi.embedded.TlsFiles;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.apache.zookeeper.client.ConnectStringParser;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.common.ClientX509Util;
import org.apache.zookeeper.common.SSLContextAndOptions;
import org.apache.zookeeper.common.X509Exception;

/**
 * Finds out whether TLS prevents all connections. ZooKeeper's client only says that it is not
 * connected, also if a certificate has expired.
 */
record TlsProbe(Settings settings, ZKClientConfig config, Duration limit) {

  private static final Pattern REFUSED = Pattern.compile("Received fatal alert: (\\w+)");

  /**
   * Connects once to each server.
   *
   * @return what is wrong with the first server that refuses TLS or shows a wrong certificate;
   *     empty if there is none
   */
  Optional<String> run() {
    try (ClientX509Util util = new ClientX509Util()) {
      SSLContextAndOptions tls = util.createSSLContextAndOptions(config);
      String servers = settings.get(ZookeeperSettings.CONNECT);
      for (InetSocketAddress server : new ConnectStringParser(servers).getServerAddresses()) {
        Optional<String> problem = handshake(server, tls);
        if (problem.isPresent()) {
          return problem.map(why -> server.getHostString() + ":" + server.getPort() + " " + why);
        }
      }
      return Optional.empty();
    } catch (X509Exception e) {
      return Optional.of("The files for TLS cannot be used: " + e.getMessage());
    }
  }

  private Optional<String> handshake(InetSocketAddress server, SSLContextAndOptions tls) {
    int millis = Math.toIntExact(Math.max(1, limit.toMillis()));
    boolean connected = false;
    try (SSLSocket socket = tls.createSSLSocket()) {
      socket.connect(new InetSocketAddress(server.getHostString(), server.getPort()), millis);
      connected = true;
      socket.setSoTimeout(millis);
      socket.startHandshake();
      // With TLS 1.3, a server refuses the certificate of a client after the handshake.
      socket.getInputStream().read();
      return Optional.empty();
    } catch (SSLException e) {
      return Optional.of(reason(e));
    } catch (SocketTimeoutException e) {
      return Optional.empty(); // The server waits for a request, or it does not answer at all.
    } catch (IOException e) {
      // A server that closes the connection at once can take its reason with it.
      return connected
          ? Optional.of("ends connections with TLS. It may refuse the " + ownCertificate())
          : Optional.empty();
    }
  }

  private String reason(SSLException failure) {
    Optional<String> expired = TlsFiles.expired(failure);
    if (expired.isPresent()) {
      return "cannot be used: "
          + expired.get()
          + ". Replace it there, or correct the clock of this machine";
    }
    Matcher refused = REFUSED.matcher(String.valueOf(failure.getMessage()));
    if (!refused.find()) {
      return "cannot be used with TLS: " + failure.getMessage();
    }
    return "refuses the " + ownCertificate() + " (" + refused.group(1) + ")";
  }

  private String ownCertificate() {
    return "certificate of this process, which must be valid and trusted there"
        + ZookeeperSettings.expiryWarning(settings)
            .map(warning -> ". " + warning.replaceFirst("\\.$", ""))
            .orElse("");
  }
}
