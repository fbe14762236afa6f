package io.primacy.election.kubernetes.internal.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.spec.RSAKeyGenParameterSpec;
import java.security.spec.RSAPrivateCrtKeySpec;
import java.util.Arrays;
import java.util.Base64;
import java.util.Random;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TlsTest {

  /* Made for this test with openssl. */
  private static final String KEY =
      """
      -----BEGIN EC PRIVATE KEY-----
      MHcCAQEEIArjcfCYdXfrFt279Ky0bNXYwCEHFErF08M1U5W5XG2ToAoGCCqGSM49
      AwEHoUQDQgAEaM+2RjtB23N/4iZFE5LPe5dNx0lyIv8T7Rdzl35mtr4tJbHv3xtE
      KYRLJRAarsrE9P0V0Zsr9km3YHD5//cvEw==
      -----END EC PRIVATE KEY-----
      """;

  private static final String CERTIFICATE =
      """
      -----BEGIN CERTIFICATE-----
      MIIBdzCCAR2gAwIBAgIUXcIR2ChtyVgijEF6Cj99Zg82yiswCgYIKoZIzj0EAwIw
      EDEOMAwGA1UEAwwFYWRtaW4wIBcNMjYxMjIyMTA1MTA3WhgPMjEyNjExMjgxMDUx
      MDdaMBAxDjAMBgNVBAMMBWFkbWluMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAE
      aM+2RjtB23N/4iZFE5LPe5dNx0lyIv8T7Rdzl35mtr4tJbHv3xtEKYRLJRAarsrE
      9P0V0Zsr9km3YHD5//cvE6NTMFEwHQYDVR0OBBYEFIluXU+EyN0hBuFdAlBi6ZoR
      V2/vMB8GA1UdIwQYMBaAFIluXU+EyN0hBuFdAlBi6ZoRV2/vMA8GA1UdEwEB/wQF
      MAMBAf8wCgYIKoZIzj0EAwIDSAAwRQIhALY6Rlf9NXJv4FmG8zv1MAm9ifhUvEDo
      k153nS8hYRCGAiAkkoMHm2pI1cIy0JMJ3mvIfgDksIR55WMEXqqOk+ICxw==
      -----END CERTIFICATE-----
      """;

  private static String pem(String kind, byte[] content) {
    String base64 = Base64.getMimeEncoder().encodeToString(content);
    return "-----BEGIN " + kind + "-----\n" + base64 + "\n-----END " + kind + "-----\n";
  }

  /* The format depends only on the lengths of the numbers, and a search for primes can take minutes. */
  private static PrivateKey rsaKey(int size) throws GeneralSecurityException {
    Random random = new Random(size);
    Supplier<BigInteger> half = () -> new BigInteger(size / 2, random).setBit(size / 2 - 1);
    BigInteger p = half.get();
    BigInteger q = half.get();
    return KeyFactory.getInstance("RSA")
        .generatePrivate(
            new RSAPrivateCrtKeySpec(
                p.multiply(q),
                RSAKeyGenParameterSpec.F4,
                new BigInteger(size - 2, random),
                p,
                q,
                half.get(),
                half.get(),
                half.get()));
  }

  @ParameterizedTest
  @ValueSource(ints = {1024, 2048, 4096})
  void aKeyInTheOldFormatOfRsaIsRead(int size) throws Exception {
    PrivateKey key = rsaKey(size);
    byte[] encoded = key.getEncoded();
    // PKCS #8 puts 26 bytes before the old format, if that has at least 256 bytes.
    byte[] old = Arrays.copyOfRange(encoded, 26, encoded.length);

    assertEquals(key, KubernetesTls.privateKey(pem("RSA PRIVATE KEY", old)));
    assertEquals(key, KubernetesTls.privateKey(pem("PRIVATE KEY", encoded)));
  }

  @Test
  void aKeyInTheOldFormatOfEllipticCurvesIsRead() throws Exception {
    KubernetesTls tls = new KubernetesTls(CERTIFICATE, CERTIFICATE, KEY);

    assertEquals("EC", KubernetesTls.privateKey(KEY).getAlgorithm());
    assertEquals("TLS", tls.context().getProtocol());
    assertThat(tls.toString()).as("A secret is printed").doesNotContain("BEGIN");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "-----BEGIN ENCRYPTED PRIVATE KEY-----\nMIIB\n-----END",
        "-----BEGIN EC PRIVATE KEY-----\nMHcCAQEE\n-----END",
        "-----BEGIN RSA PRIVATE KEY-----\n????\n-----END",
        "-----BEGIN PRIVATE KEY-----\nMHcCAQEE\n-----END"
      })
  void aDamagedKeyIsRefused(String pem) {
    assertThrows(GeneralSecurityException.class, () -> KubernetesTls.privateKey(pem));
  }
}
