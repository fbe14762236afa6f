package io.primacy.election.zookeeper;

import io.primacy.election.spi.TimeSource;
import io.primacy.election.spi.embedded.TlsFiles;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.apache.zookeeper.common.ClientX509Util;
import org.apache.zookeeper.common.SSLContextAndOptions;
import org.apache.zookeeper.common.X509Exception;

/**
 * Finds out whether a TLS problem is preventing connections. The ZooKeeper client only reports that
 * it is not connected, even if the cause is an expired certificate.
 *
 * @param onSlow receives a warning about a handshake that succeeds, but too late for the ZooKeeper
 *     client
 */
record TlsProbe(ClientSetup setup, Consumer<String> onSlow) {

  private static final Pattern REFUSED = Pattern.compile("Received fatal alert: (\\w+)");

  /**
   * Connects once to each server.
   *
   * @return what is wrong with the first server that refuses TLS or presents an unacceptable
   *     certificate; empty if there is none
   */
  Optional<String> run() {
    try (ClientX509Util util = new ClientX509Util()) {
      SSLContextAndOptions tls = util.createSSLContextAndOptions(setup.config());
      for (InetSocketAddress server : setup.servers()) {
        Optional<String> problem = handshake(server, tls);
        if (problem.isPresent()) {
          return problem.map(why -> ServerSurvey.name(server) + " " + why);
        }
      }
      return Optional.empty();
    } catch (X509Exception e) {
      return Optional.of("The files for TLS cannot be used: " + e.getMessage());
    }
  }

  private Optional<String> handshake(InetSocketAddress server, SSLContextAndOptions tls) {
    int millis = Math.toIntExact(Math.max(1, setup.context().callTimeout().toMillis()));
    boolean connected = false;
    try (SSLSocket socket = tls.createSSLSocket()) {
      socket.connect(new InetSocketAddress(server.getHostString(), server.getPort()), millis);
      connected = true;
      socket.setSoTimeout(millis);
      TimeSource time = setup.context().environment().time();
      long begun = time.nanoTime();
      socket.startHandshake();
      reportIfSlow(server, Duration.ofNanos(time.nanoTime() - begun));
      // With TLS 1.3, a server rejects a client certificate only after the handshake.
      socket.getInputStream().read();
      return Optional.empty();
    } catch (SSLException e) {
      return Optional.of(reason(e));
    } catch (SocketTimeoutException e) {
      return Optional.empty(); // The server is waiting for a request, or is not responding.
    } catch (IOException e) {
      // If the server closes the connection immediately, its TLS alert can be lost.
      return connected
          ? Optional.of("closes TLS connections. It may refuse the " + ownCertificate())
          : Optional.empty();
    }
  }

  private void reportIfSlow(InetSocketAddress server, Duration handshake) {
    // ZooKeeper's client gives each server an equal share of the session timeout to connect.
    Duration attempt =
        ZookeeperSettings.sessionTimeout(setup.context()).dividedBy(setup.servers().size());
    if (handshake.compareTo(attempt) > 0) {
      onSlow.accept(
          ("A TLS handshake with %s takes more than the %s ms that ZooKeeper's client allows for"
                  + " connecting. Reduce the load on that server and on this machine, or raise"
                  + " primacy.election.zookeeper.session-timeout.")
              .formatted(ServerSurvey.name(server), attempt.toMillis()));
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
        + setup
            .certificate()
            .warning()
            .map(warning -> ". " + warning.replaceFirst("\\.$", ""))
            .orElse("");
  }
}
