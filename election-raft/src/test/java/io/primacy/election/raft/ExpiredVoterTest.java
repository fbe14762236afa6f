package io.primacy.election.raft;

import static io.primacy.testing.Await.await;
import static io.primacy.testing.Certificates.PASSWORD;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.VoterStatus;
import io.primacy.election.VoterStatus.State;
import io.primacy.testing.Certificates;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A voter whose certificate has expired keeps its connections, but cannot be relied on. */
@Tag("service")
@Tag("jdk")
final class ExpiredVoterTest {

  private static final String WITNESS = "CN=w,OU=primacy-voter";

  @AutoClose private TestVoters voters;
  private Certificates certificates;

  @BeforeEach
  void issueCertificates(@TempDir Path directory) throws Exception {
    certificates = new Certificates(directory);
    certificates.issued("node", "CN=node,OU=primacy-voter");
  }

  @Test
  void everyVoterReportsItUntilItIsRenewed() throws Exception {
    certificates.issued("w", WITNESS);
    certificates.trustStore("trusted", Certificates.CA);
    start();

    // A new trust store ends all TLS sessions. The next ones outlast this certificate.
    certificates.issued("w", WITNESS, "-startdate", "-1d+5S", "-validity", "1");
    certificates.trustStore("trusted", Certificates.CA);
    awaitWitness(
        witness -> {
          assertThat(witness.state()).isEqualTo(State.NOT_READY);
          assertThat(witness.detail()).contains(WITNESS + " expired on ");
        });

    certificates.issued("w", WITNESS);
    awaitWitness(witness -> assertThat(witness.state()).isEqualTo(State.UP_TO_DATE));
  }

  /* Java ignores the dates of such a certificate, so the voter can still connect. */
  @Test
  void aCertificateThatIsItselfInTheTrustStoreDoesNotExpire() throws Exception {
    certificates.selfSigned("w", WITNESS, "-startdate", "-9d", "-validity", "5");
    certificates.trustStore("trusted", Certificates.CA, "w");
    start();

    awaitWitness(witness -> assertThat(witness.state()).isEqualTo(State.UP_TO_DATE));
  }

  private void start() throws IOException {
    voters = TestVoters.of("n1", "n2", "w");
    for (String id : voters.ids()) {
      voters.start(
          id,
          Map.of(
              "tls-keystore",
              certificates.file(id.equals("w") ? "w" : "node").toString(),
              "tls-keystore-password",
              PASSWORD,
              "tls-truststore",
              certificates.file("trusted").toString(),
              "tls-truststore-password",
              PASSWORD));
    }
    voters.awaitLeader();
  }

  private void awaitWitness(Consumer<VoterStatus> check) {
    for (String id : voters.ids()) {
      await("the report of " + id)
          .pollInterval(Duration.ofMillis(200))
          .untilAsserted(() -> check.accept(witnessFor(id)));
    }
  }

  private VoterStatus witnessFor(String id) {
    return voters.voter(id).voters().toCompletableFuture().join().get(2);
  }
}
