package io.primacy.election.spi.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.Settings;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TlsFilesTest {

  private static final Path KEYS = Path.of("n1.p12");
  private static final Instant EXPIRY = Instant.parse("2027-01-31T12:00:00Z");

  @Test
  void aCertificateIsReportedWithin30DaysOfItsExpiry() {
    assertEquals(Optional.empty(), warning(Duration.ofDays(30).plusSeconds(1)));
    assertEquals(
        Optional.of(
            "The certificate in n1.p12 expires on 2027-01-31, in 30 days. Replace the file."),
        warning(Duration.ofDays(30)));
    assertEquals(
        Optional.of(
            "The certificate in n1.p12 expired on 2027-01-31: other processes refuse connections."
                + " Replace the file."),
        warning(Duration.ofSeconds(-1)));
  }

  @Test
  void aFileThatIsNotAKeyStoreIsNotReadCompletely(@TempDir Path directory) throws IOException {
    Path image = directory.resolve("disk.img");
    try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
      file.setLength(100_000_000);
    }
    Settings settings =
        Settings.check(
            "election.raft.",
            List.of(
                TlsFiles.KEYSTORE,
                TlsFiles.KEYSTORE_PASSWORD,
                TlsFiles.TRUSTSTORE,
                TlsFiles.TRUSTSTORE_PASSWORD),
            Map.of("tls-keystore", image.toString(), "tls-truststore", image.toString()),
            new ArrayList<>());

    String refused =
        assertThrows(
                BackendException.class,
                () -> TlsFiles.open(settings, "election.raft.", (keys, trusted) -> "context"))
            .getMessage();

    assertThat(refused).contains(image + " has 100000000 bytes; at most 4194304");
  }

  private static Optional<String> warning(Duration left) {
    return TlsFiles.expiryWarning(KEYS, EXPIRY, EXPIRY.minus(left));
  }
}
