package io.primacy.election.internal.stores;

import io.primacy.election.spi.embedded.TlsFiles;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Optional;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509KeyManager;
import javax.net.ssl.X509TrustManager;

/**
 * Checks whether this process's TLS certificate has expired, as a peer with the same trust store
 * would. Looking at the certificate's expiry date is not enough: an intermediate CA can expire
 * first, and Java ignores the dates of a certificate that is itself in the trust store.
 */
public final class OwnCertificate {

  private static final String[] KEY_TYPES = {"EC", "EdDSA", "RSA", "RSASSA-PSS"};

  private final X509Certificate[] chain;
  private final X509TrustManager trusted;

  public OwnCertificate(KeyManagerFactory keys, TrustManagerFactory trusted) {
    X509KeyManager keyManager = (X509KeyManager) keys.getKeyManagers()[0];
    String alias = keyManager.chooseClientAlias(KEY_TYPES, null, null);
    this.chain = alias == null ? new X509Certificate[0] : keyManager.getCertificateChain(alias);
    this.trusted = (X509TrustManager) trusted.getTrustManagers()[0];
  }

  /**
   * Returns a description of the validity date that makes new connections fail, as in {@link
   * TlsFiles#expired}, or empty if there is none. Reads no file.
   */
  public Optional<String> describeExpiry() {
    if (areDatesValid()) {
      return Optional.empty(); // Saves checking the signatures.
    }
    try {
      // The authentication type must not be empty, but has no bearing on the dates.
      trusted.checkClientTrusted(chain, "UNKNOWN");
      return Optional.empty();
    } catch (CertificateException e) {
      return TlsFiles.expired(e);
    }
  }

  private boolean areDatesValid() {
    try {
      for (X509Certificate each : chain) {
        each.checkValidity();
      }
      return true;
    } catch (CertificateException _) {
      return false;
    }
  }
}
