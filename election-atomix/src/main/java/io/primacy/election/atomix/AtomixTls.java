package io.primacy.election.atomix;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.primacy.election.internal.stores.OwnCertificate;
import io.primacy.election.spi.Settings;
import io.primacy.election.spi.embedded.TlsFiles;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;

/**
 * Mutual TLS for the connections between Atomix voters and clients. Both sides present a
 * certificate, which proves cluster membership; host names are not verified.
 */
record AtomixTls(TlsFiles<Contexts> files) {

  record Contexts(OwnCertificate own, SslContext accepting, SslContext connecting) {}

  /**
   * Loads the configured TLS files; empty for plain connections.
   *
   * @throws io.primacy.election.spi.BackendException if a file is missing or cannot be used
   */
  static Optional<AtomixTls> of(Settings settings) {
    return TlsFiles.open(settings, "primacy.election.atomix.", AtomixTls::contexts)
        .map(AtomixTls::new);
  }

  /**
   * Describes the TLS problem that made an outgoing connection fail, as a clause about the peer.
   * Empty if the cause is not TLS.
   */
  Optional<String> describeRefusal(Throwable failure) {
    return TlsFiles.describeFailure(failure).map(reason -> reason + localExpiryWarning());
  }

  /**
   * Like {@link #describeRefusal}, for a peer that closed the connection without giving a reason,
   * or before this process could read it.
   */
  Optional<String> describeSilentClose() {
    String expiry = localExpiryWarning();
    return expiry.isEmpty() ? Optional.empty() : Optional.of("it closes connections" + expiry);
  }

  private String localExpiryWarning() {
    return files.expiry().isAfter(Instant.now())
        ? ""
        : files.expiryWarning().map(warning -> ". " + warning.replaceFirst("\\.$", "")).orElse("");
  }

  private static Contexts contexts(KeyManagerFactory keys, TrustManagerFactory trusted)
      throws IOException {
    return new Contexts(
        new OwnCertificate(keys, trusted),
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

  /** Creates the handler for an incoming connection. */
  SslHandler newServerHandler(ByteBufAllocator buffers) {
    return files.context().accepting().newHandler(buffers);
  }

  /** Creates the handler for an outgoing connection. */
  SslHandler newClientHandler(ByteBufAllocator buffers) {
    return files.context().connecting().newHandler(buffers);
  }
}
