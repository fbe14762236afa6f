package io.primacy.election.atomix;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.primacy.election.spi.Settings;
import io.primacy.election.spi.embedded.TlsFiles;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;

/** TLS for the connections. Both sides show a certificate, which proves membership, not a name. */
record AtomixTls(TlsFiles<Contexts> files) {

  private static final Pattern REFUSED_CERTIFICATE =
      Pattern.compile("Received fatal alert: (\\w*certificate\\w*|unknown_ca)");

  record Contexts(SslContext accepting, SslContext connecting) {}

  /**
   * TLS as the settings require it; empty for plain connections.
   *
   * @throws io.primacy.election.spi.BackendException if a file is missing or cannot be used
   */
  static Optional<AtomixTls> of(Settings settings) {
    return TlsFiles.open(settings, "election.atomix.", AtomixTls::contexts).map(AtomixTls::new);
  }

  /**
   * Why TLS prevents a connection that this process has opened, as a clause about the other side.
   * Empty if something else does.
   */
  Optional<String> whyRefused(Throwable failure) {
    return reason(failure).map(reason -> reason + ownExpiry());
  }

  /**
   * The same if the other side has closed the connection without a reason, or before this process
   * has read it.
   */
  Optional<String> whyClosed() {
    String expiry = ownExpiry();
    return expiry.isEmpty() ? Optional.empty() : Optional.of("it closes connections" + expiry);
  }

  /** Why TLS prevents a connection that the other side has opened. */
  static Optional<String> reason(Throwable failure) {
    Optional<String> expired = TlsFiles.expired(failure);
    if (expired.isPresent()) {
      return expired.map(
          found -> found + ". Replace it there, or correct the clock of this machine");
    }
    String message = String.valueOf(failure.getMessage());
    if (message.contains("PKIX path building failed")) {
      return Optional.of("its certificate is not signed by an authority in tls-truststore");
    }
    if (message.contains("Empty client certificate chain")) {
      // A client sends its certificate only if a trusted authority has signed it.
      return Optional.of(
          "it showed no certificate that is signed by an authority in tls-truststore");
    }
    Matcher refused = REFUSED_CERTIFICATE.matcher(message);
    return refused.find()
        ? Optional.of(
            "it refuses the certificate of this process ("
                + refused.group(1)
                + "), which must be valid and signed by an authority in the tls-truststore there")
        : Optional.empty();
  }

  private String ownExpiry() {
    return files.expiry().isAfter(Instant.now())
        ? ""
        : files.expiryWarning().map(own -> ". " + own.replaceFirst("\\.$", "")).orElse("");
  }

  private static Contexts contexts(KeyManagerFactory keys, TrustManagerFactory trusted)
      throws IOException {
    return new Contexts(
        SslContextBuilder.forServer(keys)
            .sslProvider(SslProvider.JDK)
            .trustManager(trusted)
            .clientAuth(ClientAuth.REQUIRE)
            .build(),
        SslContextBuilder.forClient()
            .sslProvider(SslProvider.JDK)
            .keyManager(keys)
            .trustManager(trusted)
            .endpointIdentificationAlgorithm(null)
            .build());
  }

  /** For a connection that the other side has opened. */
  SslHandler accepting(ByteBufAllocator buffers) {
    return files.context().accepting().newHandler(buffers);
  }

  /** For a connection that this side opens. */
  SslHandler connecting(ByteBufAllocator buffers) {
    return files.context().connecting().newHandler(buffers);
  }
}
