package io.primacy.election.kubernetes.internal.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

/**
 * The TLS configuration, as PEM. Empty strings mean the JDK's default CA certificates and no client
 * certificate.
 */
public record KubernetesTls(String authorities, String certificate, String key) {

  /** Trusts the JDK's default CA certificates. */
  static final KubernetesTls DEFAULT = new KubernetesTls("", "", "");

  private static final Pattern KEY =
      Pattern.compile("-----BEGIN (RSA |EC |)PRIVATE KEY-----([^-]+)-----END");
  private static final Pattern CERTIFICATE =
      Pattern.compile("-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----");
  // DER values and tags for converting a private key to PKCS #8.
  private static final byte[] VERSION_0 = {2, 1, 0};
  private static final byte[] RSA_ALGORITHM_ID =
      HexFormat.of().parseHex("06092a864886f70d0101010500");
  private static final byte[] EC_ALGORITHM_ID = HexFormat.of().parseHex("06072a8648ce3d0201");
  private static final int SEQUENCE = 0x30;
  private static final int OCTET_STRING = 4;
  private static final int PARAMETERS = 0xa0;

  /** Builds the context. In error messages, "it" is the PEM text, which the caller introduces. */
  public SSLContext context() throws IOException, GeneralSecurityException {
    TrustManager[] trustManagers = null;
    if (!authorities.isEmpty()) {
      KeyStore store = emptyStore();
      int number = 0;
      for (Certificate authority : parseCertificates(authorities)) {
        store.setCertificateEntry("authority-" + number++, authority);
      }
      TrustManagerFactory factory =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      factory.init(store);
      trustManagers = factory.getTrustManagers();
    }
    KeyManager[] keyManagers = null;
    if (!certificate.isEmpty()) {
      KeyStore store = emptyStore();
      Certificate[] chain = orderChain(parseCertificates(certificate));
      store.setKeyEntry("client", privateKey(key), new char[0], chain);
      KeyManagerFactory factory =
          KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
      factory.init(store, new char[0]);
      keyManagers = factory.getKeyManagers();
    }
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keyManagers, trustManagers, null);
    return context;
  }

  private static KeyStore emptyStore() throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    return store;
  }

  /* Like kubectl, this skips keys, comments and damaged certificates in the same file. */
  private static List<X509Certificate> parseCertificates(String pem)
      throws GeneralSecurityException {
    CertificateFactory factory = CertificateFactory.getInstance("X.509");
    List<String> blocks = CERTIFICATE.matcher(pem).results().map(MatchResult::group).toList();
    List<X509Certificate> found = new ArrayList<>();
    String problem = "it contains no certificate in PEM format";
    // Without a CERTIFICATE block, let the JDK try the whole text: it reads other formats too.
    for (String block : blocks.isEmpty() ? List.of(pem) : blocks) {
      try {
        factory
            .generateCertificates(new ByteArrayInputStream(block.getBytes(UTF_8)))
            .forEach(cert -> found.add((X509Certificate) cert));
      } catch (CertificateException _) {
        problem = "it contains no valid certificate in PEM format";
      }
    }
    if (found.isEmpty()) {
      throw new GeneralSecurityException(problem);
    }
    return found;
  }

  /*
   * Orders the chain, because a key store accepts only the leaf certificate followed by its
   * issuers, without duplicates.
   */
  private static Certificate[] orderChain(List<X509Certificate> all) {
    List<X509Certificate> chain = new ArrayList<>();
    Optional<X509Certificate> next = Optional.of(all.get(0));
    while (next.isPresent()) {
      X509Certificate last = next.get();
      chain.add(last);
      next =
          all.stream()
              .filter(cert -> cert.getSubjectX500Principal().equals(last.getIssuerX500Principal()))
              .filter(cert -> !chain.contains(cert))
              .findFirst();
    }
    return chain.toArray(Certificate[]::new);
  }

  /*
   * The JDK reads only PKCS #8, but Kubernetes tools write the older RSA and EC formats, so those
   * are converted.
   */
  static PrivateKey privateKey(String pem) throws GeneralSecurityException {
    Matcher found = KEY.matcher(pem);
    if (!found.find()) {
      throw new GeneralSecurityException("it contains no unencrypted private key in PEM format");
    }
    byte[] content;
    try {
      content = Base64.getDecoder().decode(found.group(2).replaceAll("\\s", ""));
    } catch (IllegalArgumentException e) {
      throw new GeneralSecurityException("its private key is damaged", e);
    }
    byte[] encoded =
        switch (found.group(1)) {
          case "RSA " ->
              derElement(
                  SEQUENCE,
                  VERSION_0,
                  derElement(SEQUENCE, RSA_ALGORITHM_ID),
                  derElement(OCTET_STRING, content));
          case "EC " ->
              derElement(
                  SEQUENCE,
                  VERSION_0,
                  derElement(SEQUENCE, EC_ALGORITHM_ID, curve(content)),
                  derElement(OCTET_STRING, content));
          default -> content;
        };
    for (String algorithm : List.of("RSA", "EC", "EdDSA")) {
      try {
        return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(encoded));
      } catch (InvalidKeySpecException _) {
        // Try the next algorithm.
      }
    }
    throw new GeneralSecurityException(
        "its private key is damaged, or not an RSA, EC or EdDSA key");
  }

  /*
   * Extracts the curve from a SEC 1 key: a sequence of version, key and curve parameters, each
   * short enough for a one-byte length.
   */
  private static byte[] curve(byte[] key) throws GeneralSecurityException {
    try {
      int versionOffset = (key[1] & 0x80) == 0 ? 2 : 2 + (key[1] & 0x7f);
      int keyOffset = versionOffset + 2 + key[versionOffset + 1];
      int parametersOffset = keyOffset + 2 + key[keyOffset + 1];
      if ((key[parametersOffset] & 0xff) == PARAMETERS) {
        byte[] curve = new byte[key[parametersOffset + 1]];
        System.arraycopy(key, parametersOffset + 2, curve, 0, curve.length);
        return curve;
      }
    } catch (IndexOutOfBoundsException | NegativeArraySizeException e) {
      throw new GeneralSecurityException("its private key is damaged", e);
    }
    throw new GeneralSecurityException("its private key does not name its curve");
  }

  /*
   * Encodes one DER element.
   */
  private static byte[] derElement(int tag, byte[]... parts) {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    for (byte[] part : parts) {
      content.writeBytes(part);
    }
    ByteArrayOutputStream element = new ByteArrayOutputStream();
    element.write(tag);
    int length = content.size();
    if (length > 0xff) {
      element.write(0x82); // The length follows in two bytes.
      element.write(length >> 8);
    } else if (length > 0x7f) {
      element.write(0x81);
    }
    element.write(length);
    element.writeBytes(content.toByteArray());
    return element.toByteArray();
  }

  @Override
  public String toString() {
    return "Tls[certificate of this client: " + !certificate.isEmpty() + "]";
  }
}
