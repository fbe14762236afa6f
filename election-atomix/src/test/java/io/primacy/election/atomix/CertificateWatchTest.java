package io.primacy.election.atomix;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.testing.Certificates;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class CertificateWatchTest {

  @Test
  void theFirstAnswerAfterARenewalUsesTheNewCertificate(@TempDir Path directory) throws Exception {
    Certificates certificates = new Certificates(directory);
    certificates.issued("w", "CN=w", "-startdate", "-9d", "-validity", "5");
    certificates.trustStore("trusted", Certificates.CA);
    Map<String, String> settings =
        Map.of(
            "members",
            "w=127.0.0.1:7800",
            "tls-keystore",
            certificates.file("w").toString(),
            "tls-keystore-password",
            Certificates.PASSWORD,
            "tls-truststore",
            certificates.file("trusted").toString(),
            "tls-truststore-password",
            Certificates.PASSWORD);
    CertificateWatch watch =
        new CertificateWatch(AtomixTls.of(TestVoters.checked(settings)).orElseThrow());
    assertThat(watch.checkExpiry().join().orElseThrow()).contains("CN=w expired on");

    certificates.issued("w", "CN=w");

    assertThat(watch.checkExpiry().join()).isEmpty();
  }
}
