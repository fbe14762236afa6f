package io.primacy.election.zookeeper;

import io.primacy.election.spi.embedded.TlsFiles;
import java.io.File;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.util.PemReader;

/** The certificate that this process shows to the servers. Its file can be replaced at any time. */
final class ClientCertificate {

  private final Optional<File> file;
  private final String password;

  private List<Long> stamp = List.of(); // The file's time and size when read. Guarded by this.
  private Optional<Instant> expiry = Optional.empty(); // Guarded by this.

  ClientCertificate(ZKClientConfig config) {
    this.file =
        Optional.ofNullable(config.getProperty("zookeeper.ssl.keyStore.location"))
            .filter(location -> config.getBoolean(ZKClientConfig.SECURE_CLIENT))
            .map(File::new);
    this.password = config.getProperty("zookeeper.ssl.keyStore.password", "");
  }

  /** Empty without a certificate. Reads the file only if it has changed or was unreadable. */
  synchronized Optional<Instant> expiry() {
    if (file.isPresent()) {
      List<Long> now = List.of(file.get().lastModified(), file.get().length());
      if (!now.equals(stamp) || expiry.isEmpty()) {
        stamp = now;
        expiry = read(file.get());
      }
    }
    return expiry;
  }

  /** A warning if the certificate expires soon. */
  Optional<String> warning() {
    return expiry()
        .flatMap(end -> TlsFiles.expiryWarning(file.orElseThrow().toPath(), end, Instant.now()));
  }

  private Optional<Instant> read(File keys) {
    if (!keys.isFile() || keys.length() > TlsFiles.LARGEST) {
      return Optional.empty();
    }
    try {
      try {
        return Optional.of(TlsFiles.expiry(KeyStore.getInstance(keys, password.toCharArray())))
            .filter(Instant.MAX::isAfter);
      } catch (KeyStoreException otherFormat) {
        return PemReader.readCertificateChain(keys).stream()
            .findFirst()
            .map(own -> own.getNotAfter().toInstant());
      }
    } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
      return Optional.empty(); // TlsProbe reports the file when a connection needs it.
    }
  }
}
