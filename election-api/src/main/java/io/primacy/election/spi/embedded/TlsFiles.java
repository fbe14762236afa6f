package io.primacy.election.spi.embedded;

import io.primacy.election.internal.stores.ShortFile;
import io.primacy.election.internal.text.Plural;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.Setting;
import io.primacy.election.spi.Settings;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertPathValidatorException.BasicReason;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;

/**
 * The key store and the trust store of a process. Changed files are read again, so certificates can
 * be renewed without a restart. Thread-safe.
 *
 * @param <T> the type of TLS context that the store's library creates from the two files
 */
public final class TlsFiles<T> {

  private static final Pattern REFUSED_CERTIFICATE =
      Pattern.compile("Received fatal alert: (\\w*certificate\\w*|unknown_ca)");

  /** The key store with this process' private key and certificate. */
  public static final Setting<String> KEYSTORE =
      Setting.text("tls-keystore", "the PKCS #12 file with this process' key").optional();

  /** The password of {@link #KEYSTORE}. */
  public static final Setting<String> KEYSTORE_PASSWORD =
      Setting.text("tls-keystore-password", "the password of tls-keystore").secret().optional();

  /** The certificates that this process trusts. */
  public static final Setting<String> TRUSTSTORE =
      Setting.text("tls-truststore", "the PKCS #12 file with the certificates to trust").optional();

  /** The password of {@link #TRUSTSTORE}. */
  public static final Setting<String> TRUSTSTORE_PASSWORD =
      Setting.text("tls-truststore-password", "the password of tls-truststore").secret().optional();

  /** The maximum size of a key or certificate file, in bytes. Most have only a few kilobytes. */
  public static final int LARGEST = 4 * 1024 * 1024;

  private static final Logger LOG = System.getLogger(TlsFiles.class.getName());
  private static final Duration WARN_BEFORE = Duration.ofDays(30);

  private final Path keyStoreFile;
  private final char[] keyPassword;
  private final Path trustStoreFile;
  private final char[] trustPassword;
  private final Consumer<X509Certificate> check;
  private final Factory<T> factory;
  private List<String> fileStamps; // Timestamps and sizes at the last read. Guarded by this.
  private Loaded<T> loaded; // Guarded by this.

  /** Creates a TLS context. */
  @FunctionalInterface
  public interface Factory<T> {
    /** Creates a TLS context that uses these keys and trusts these certificates. */
    T create(KeyManagerFactory keys, TrustManagerFactory trusted)
        throws IOException, GeneralSecurityException;
  }

  private record Loaded<T>(T context, Instant expiry) {}

  private TlsFiles(
      Settings settings,
      String keyStoreFile,
      String trustStoreFile,
      Consumer<X509Certificate> check,
      Factory<T> factory)
      throws IOException, GeneralSecurityException {
    this.keyStoreFile = Path.of(keyStoreFile);
    this.keyPassword = settings.find(KEYSTORE_PASSWORD).orElse("").toCharArray();
    this.trustStoreFile = Path.of(trustStoreFile);
    this.trustPassword = settings.find(TRUSTSTORE_PASSWORD).orElse("").toCharArray();
    this.check = check;
    this.factory = factory;
    this.fileStamps = readStamps();
    this.loaded = load();
  }

  /** Like the other {@code open}, for a store that accepts any certificate from a trusted CA. */
  public static <T> Optional<TlsFiles<T>> open(
      Settings settings, String prefix, Factory<T> factory) {
    return open(settings, prefix, certificate -> {}, factory);
  }

  /**
   * Reads the files that the settings name; empty if they name none.
   *
   * @param prefix the prefix of the settings, for messages: {@code election.raft.}
   * @param check throws a {@link BackendException} if this process must not use the certificate,
   *     now or after a change of the file
   * @throws BackendException if a file is missing or cannot be used
   */
  public static <T> Optional<TlsFiles<T>> open(
      Settings settings, String prefix, Consumer<X509Certificate> check, Factory<T> factory) {
    Optional<String> keys = settings.find(KEYSTORE);
    Optional<String> trusted = settings.find(TRUSTSTORE);
    if (keys.isEmpty() && trusted.isEmpty()) {
      return Optional.empty();
    }
    if (keys.isEmpty() || trusted.isEmpty()) {
      throw new BackendException(
          "TLS needs both "
              + prefix
              + "tls-keystore and tls-truststore, because both sides present a certificate; set both.");
    }
    try {
      return Optional.of(new TlsFiles<>(settings, keys.get(), trusted.get(), check, factory));
    } catch (IOException | GeneralSecurityException e) {
      throw new BackendException(
          "TLS cannot use "
              + keys.get()
              + " and "
              + trusted.get()
              + ": "
              + e
              + ". Both must be PKCS #12 files, the first with a private key and its certificate,"
              + " the second with the certificates to trust. Check the passwords.",
          e);
    }
  }

  /** Returns the TLS context for a new connection. Reads the files again if they have changed. */
  public T context() {
    return reloadIfChanged().context();
  }

  /** Returns the earliest expiry time of this process's own certificates. */
  public Instant expiry() {
    return reloadIfChanged().expiry();
  }

  /** Returns a warning if a certificate of this process expires within 30 days; otherwise empty. */
  public Optional<String> expiryWarning() {
    return expiryWarning(keyStoreFile, expiry(), Instant.now());
  }

  /** Like {@link #expiryWarning()}, for any key store. */
  public static Optional<String> expiryWarning(Path keys, Instant expiry, Instant now) {
    Duration remaining = Duration.between(now, expiry);
    if (remaining.compareTo(WARN_BEFORE) > 0) {
      return Optional.empty();
    }
    String day = expiry.atZone(ZoneOffset.UTC).toLocalDate().toString();
    return Optional.of(
        "The certificate in "
            + keys
            + (remaining.isNegative()
                ? " expired on " + day + ": other processes refuse connections"
                : " expires on " + day + ", in " + Plural.of(remaining.toDays(), "day"))
            + ". Replace the file.");
  }

  /**
   * Describes a peer's certificate that has expired, or is not valid yet according to this
   * machine's clock.
   *
   * @param failure the failure of a TLS connection
   * @return a clause such as {@code its certificate CN=n1 expired on 2026-05-01}; empty if the
   *     connection failed for another reason
   */
  public static Optional<String> expired(Throwable failure) {
    for (Throwable each = failure; each != null; each = each.getCause()) {
      if (each instanceof CertPathValidatorException invalid
          && (invalid.getReason() == BasicReason.EXPIRED
              || invalid.getReason() == BasicReason.NOT_YET_VALID)
          && invalid.getCertPath() != null
          && invalid.getIndex() >= 0
          && invalid.getCertPath().getCertificates().get(invalid.getIndex())
              instanceof X509Certificate found) {
        return Optional.of(
            "its certificate "
                + found.getSubjectX500Principal().getName().replaceAll("\\p{C}", "?")
                + (invalid.getReason() == BasicReason.EXPIRED
                    ? " expired on " + day(found.getNotAfter())
                    : " is not valid before " + day(found.getNotBefore())));
      }
    }
    return Optional.empty();
  }

  /**
   * Explains why a TLS connection has failed for a certificate of either side.
   *
   * @return a clause about the peer, such as {@code its certificate is not signed by ...}; empty if
   *     the connection failed for another reason
   */
  public static Optional<String> describeFailure(Throwable failure) {
    Optional<String> expired = expired(failure);
    if (expired.isPresent()) {
      return Optional.of(
          expired.get() + ". Replace it there, or correct the clock of this machine");
    }
    // The JDK has no exception types for the other causes.
    String message = String.valueOf(failure.getMessage());
    if (message.contains("PKIX path building failed")) {
      return Optional.of("its certificate is not signed by an authority in tls-truststore");
    }
    if (message.contains("Empty client certificate chain")) {
      // A client sends its certificate only if a CA that the server trusts has signed it.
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

  private static String day(Date time) {
    return time.toInstant().atZone(ZoneOffset.UTC).toLocalDate().toString();
  }

  /**
   * Returns the earliest expiry time of the certificates that have a private key in a key store.
   *
   * @return {@link Instant#MAX} if there is none
   */
  public static Instant expiry(KeyStore keys) throws GeneralSecurityException {
    return keyCertificates(keys).stream()
        .map(certificate -> certificate.getNotAfter().toInstant())
        .min(Comparator.naturalOrder())
        .orElse(Instant.MAX);
  }

  private static List<X509Certificate> keyCertificates(KeyStore keys)
      throws GeneralSecurityException {
    List<X509Certificate> found = new ArrayList<>();
    for (String alias : Collections.list(keys.aliases())) {
      if (keys.isKeyEntry(alias)
          && keys.getCertificate(alias) instanceof X509Certificate certificate) {
        found.add(certificate);
      }
    }
    return found;
  }

  private synchronized Loaded<T> reloadIfChanged() {
    List<String> currentStamps = readStamps();
    if (!currentStamps.equals(fileStamps)) {
      fileStamps = currentStamps;
      try {
        loaded = load();
        LOG.log(
            Level.INFO,
            "Read {0} and {1} again because they have changed",
            keyStoreFile,
            trustStoreFile);
      } catch (IOException | GeneralSecurityException | BackendException e) {
        LOG.log(
            Level.WARNING,
            "{0} or {1} has changed and cannot be used: {2} The previous certificates stay in use."
                + " Correct the files.",
            keyStoreFile,
            trustStoreFile,
            e instanceof BackendException ? String.valueOf(e.getMessage()) : e + ".");
      }
    }
    return loaded;
  }

  private List<String> readStamps() {
    return List.of(readStamps(keyStoreFile), readStamps(trustStoreFile));
  }

  private static String readStamps(Path file) {
    try {
      return Files.getLastModifiedTime(file) + ", " + Files.size(file);
    } catch (IOException e) {
      return e.toString();
    }
  }

  private Loaded<T> load() throws IOException, GeneralSecurityException {
    KeyStore keyStore = read(keyStoreFile, keyPassword);
    List<X509Certificate> certificates = keyCertificates(keyStore);
    if (certificates.isEmpty()) {
      throw new KeyStoreException(keyStoreFile + " contains no private key with a certificate");
    }
    certificates.forEach(check);
    KeyManagerFactory keyManagers =
        KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keyManagers.init(keyStore, keyPassword);
    TrustManagerFactory trustManagers =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    KeyStore authorities = read(trustStoreFile, trustPassword);
    if (authorities.size() == 0) {
      throw new KeyStoreException(trustStoreFile + " contains no trusted certificate");
    }
    trustManagers.init(authorities);
    return new Loaded<>(factory.create(keyManagers, trustManagers), expiry(keyStore));
  }

  private static KeyStore read(Path file, char[] password)
      throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(new ByteArrayInputStream(ShortFile.read(file, LARGEST)), password);
    return store;
  }
}
