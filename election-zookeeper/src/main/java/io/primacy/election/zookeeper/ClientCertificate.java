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

/**
 * Tracks the expiry of the TLS certificate that this process presents to the ZooKeeper servers. The
 * key store file can be replaced at any time.
 */
final class ClientCertificate {

  private final Optional<File> file;
  private final String password;

  // The file's modification time and size when it was last read. Guarded by this.
  private List<Long> fileStamp = List.of();
  private Optional<Instant> expiry = Optional.empty(); // Guarded by this.

  ClientCertificate(ZKClientConfig config) {
    this.file =
        Optional.ofNullable(config.getProperty("zookeeper.ssl.keyStore.location"))
            .filter(location -> config.getBoolean(ZKClientConfig.SECURE_CLIENT))
            .map(File::new);
    this.password = config.getProperty("zookeeper.ssl.keyStore.password", "");
  }

  /** Returns whether this process presents a certificate. */
  boolean isConfigured() {
    return file.isPresent();
  }

  /**
   * Returns when the certificate expires, or empty if there is no readable certificate. Reads the
   * file again only if it has changed or was unreadable.
   */
  synchronized Optional<Instant> expiry() {
    if (file.isPresent()) {
      List<Long> currentStamp = List.of(file.get().lastModified(), file.get().length());
      if (!currentStamp.equals(fileStamp) || expiry.isEmpty()) {
        fileStamp = currentStamp;
        expiry = readExpiry(file.get());
      }
    }
    return expiry;
  }

  /** Returns a warning if the certificate expires soon. */
  Optional<String> expiryWarning() {
    return expiry()
        .flatMap(expiresAt ->
            TlsFiles.expiryWarning(file.orElseThrow().toPath(), expiresAt, Instant.now()));
  }

  /** Reads the expiry from a Java key store or, if the file is not one, from a PEM file. */
  private Optional<Instant> readExpiry(File keyStoreFile) {
    if (!keyStoreFile.isFile() || keyStoreFile.length() > TlsFiles.LARGEST) {
      return Optional.empty();
    }
    try {
      try {
        return Optional.of(
                TlsFiles.expiry(KeyStore.getInstance(keyStoreFile, password.toCharArray())))
            // Instant.MAX stands for a key store without a certificate.
            .filter(Instant.MAX::isAfter);
      } catch (KeyStoreException otherFormat) {
        return PemReader.readCertificateChain(keyStoreFile).stream()
            .findFirst()
            .map(certificate -> certificate.getNotAfter().toInstant());
      }
    } catch (IOException | GeneralSecurityException | IllegalArgumentException _) {
      return Optional.empty(); // TlsProbe reports the file when a connection needs it.
    }
  }
}
