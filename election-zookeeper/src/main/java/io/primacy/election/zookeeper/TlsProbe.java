package io.primacy.election.zookeeper;

import io.primacy.election.spi.TimeSource;
import io.primacy.election.spi.embedded.TlsFiles;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.apache.zookeeper.common.ClientX509Util;
import org.apache.zookeeper.common.SSLContextAndOptions;
import org.apache.zookeeper.common.X509Exception;

/**
 * Finds out whether a TLS problem is preventing connections. The ZooKeeper client only reports that
 * it is not connected, even if the cause is an expired certificate.
 *
 * @param onSlowHandshake receives a warning about a handshake that succeeds, but too late for the
 *     ZooKeeper client
 */
record TlsProbe(ClientSetup setup, Consumer<String> onSlowHandshake) {

  private static final Pattern FATAL_ALERT = Pattern.compile("Received fatal alert: (\\w+)");

  private static final String HOSTNAME_ADVICE =
      ". Netty 4.2 checks the host name despite zookeeper.ssl.hostnameVerification = false. Give the server a certificate for that name, or start Java with -Dio.netty.handler.ssl.defaultEndpointVerificationAlgorithm=NONE";

  /**
   * Connects once to each server.
   *
   * @return what is wrong with the first server that refuses TLS or presents an unacceptable
   *     certificate; empty if there is none
   */
  Optional<String> run() {
    try (ClientX509Util util = new ClientX509Util()) {
      SSLContextAndOptions tls = util.createSSLContextAndOptions(setup.config());
      boolean nettyChecksName = ClientVersion.ignoresDisabledHostnameCheck(setup.config());
      for (InetSocketAddress server : setup.servers()) {
        Optional<String> problem = handshake(server, tls, nettyChecksName);
        if (problem.isPresent()) {
          return problem.map(description -> RoleSurvey.hostAndPort(server) + " " + description);
        }
      }
      return Optional.empty();
    } catch (X509Exception | SSLException e) {
      return Optional.of("The files for TLS cannot be used: " + e.getMessage());
    }
  }

  private Optional<String> handshake(
      InetSocketAddress server, SSLContextAndOptions tls, boolean nettyChecksName) {
    int timeoutMillis = Math.toIntExact(Math.max(1, setup.context().callTimeout().toMillis()));
    boolean connected = false;
    try (SSLSocket socket = tls.createSSLSocket()) {
      if (nettyChecksName) {
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        socket.setSSLParameters(parameters);
      }
      socket.connect(
          new InetSocketAddress(server.getHostString(), server.getPort()), timeoutMillis);
      connected = true;
      socket.setSoTimeout(timeoutMillis);
      TimeSource time = setup.context().environment().time();
      long startNanos = time.nanoTime();
      socket.startHandshake();
      reportIfSlow(server, Duration.ofNanos(time.nanoTime() - startNanos));
      // With TLS 1.3, a server rejects a client certificate only after the handshake.
      socket.getInputStream().read();
      return Optional.empty();
    } catch (SSLException e) {
      return Optional.of(
          describeFailure(e) + (nettyChecksName && isWrongName(e) ? HOSTNAME_ADVICE : ""));
    } catch (SocketTimeoutException _) {
      return Optional.empty(); // The server is waiting for a request, or is not responding.
    } catch (IOException _) {
      // If the server closes the connection immediately, its TLS alert can be lost.
      return connected
          ? Optional.of("closes TLS connections. It may refuse the " + describeClientCertificate())
          : Optional.empty();
    }
  }

  /* For all other faults of a certificate, Java throws a subclass. */
  private static boolean isWrongName(SSLException failure) {
    return failure.getCause() instanceof CertificateException cause
        && cause.getClass().equals(CertificateException.class);
  }

  private void reportIfSlow(InetSocketAddress server, Duration handshake) {
    // ZooKeeper's client gives each server an equal share of the session timeout to connect.
    Duration connectTimeout =
        ZookeeperSettings.sessionTimeout(setup.context()).dividedBy(setup.servers().size());
    if (handshake.compareTo(connectTimeout) > 0) {
      onSlowHandshake.accept(
          ("A TLS handshake with %s takes more than the %s ms that ZooKeeper's client allows for"
                  + " connecting. Reduce the load on that server and on this machine, or raise"
                  + " primacy.election.zookeeper.session-timeout.")
              .formatted(RoleSurvey.hostAndPort(server), connectTimeout.toMillis()));
    }
  }

  private String describeFailure(SSLException failure) {
    Optional<String> expired = TlsFiles.expired(failure);
    if (expired.isPresent()) {
      return "cannot be used: "
          + expired.get()
          + ". Replace it there, or correct the clock of this machine";
    }
    Matcher alert = FATAL_ALERT.matcher(String.valueOf(failure.getMessage()));
    if (!alert.find()) {
      return "cannot be used with TLS: " + failure.getMessage();
    }
    return "refuses the " + describeClientCertificate() + " (" + alert.group(1) + ")";
  }

  /** Returns the text that follows "refuses the", with any expiry warning as a second sentence. */
  private String describeClientCertificate() {
    return "certificate of this process, which must be valid and trusted there"
        + setup
            .certificate()
            .expiryWarning()
            .map(warning -> ". " + warning.replaceFirst("\\.$", ""))
            .orElse("");
  }
}
