package io.primacy.voters;

import static io.primacy.testing.Await.await;
import static io.primacy.testing.Certificates.PASSWORD;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.VoterStatus;
import io.primacy.election.VoterStatus.State;
import io.primacy.testing.Certificates;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * A voter whose certificate has expired keeps its connections, but cannot be relied on. The tests
 * of each store inherit these.
 */
public abstract class ExpiredVoters {

  private static final String WITNESS = "CN=w,OU=primacy-voter";

  @AutoClose private final LocalVoters<?> voters;
  private final Certificates certificates;

  /**
   * @param voters n1, n2 and w, which are not started
   */
  protected ExpiredVoters(LocalVoters<?> voters, Path directory) {
    this.voters = voters;
    this.certificates = new Certificates(directory);
  }

  @BeforeEach
  public void issueCertificates() throws Exception {
    certificates.issued("node", "CN=node,OU=primacy-voter");
  }

  @Test
  public void everyVoterReportsAnExpiredCertificateUntilItIsRenewed() throws Exception {
    certificates.issued("w", WITNESS);
    certificates.trustStore("trusted", Certificates.CA);
    start();

    // A new trust store ends all TLS sessions. The next ones outlast this certificate.
    certificates.issued("w", WITNESS, "-startdate", "-1d+5S", "-validity", "1");
    certificates.trustStore("trusted", Certificates.CA);
    awaitWitness(witness -> {
      assertThat(witness.state()).isEqualTo(State.NOT_READY);
      assertThat(witness.detail()).contains(WITNESS + " expired on ");
    });

    certificates.issued("w", WITNESS);
    awaitWitness(witness -> assertThat(witness.state()).isEqualTo(State.UP_TO_DATE));
  }

  /* Java ignores the dates of such a certificate, so the voter can still connect. */
  @Test
  public void aCertificateThatIsItselfInTheTrustStoreDoesNotExpire() throws Exception {
    certificates.selfSigned("w", WITNESS, "-startdate", "-9d", "-validity", "5");
    certificates.trustStore("trusted", Certificates.CA, "w");
    start();

    awaitWitness(witness -> assertThat(witness.state()).isEqualTo(State.UP_TO_DATE));
  }

  @Test
  public void anExpiredIntermediateAuthorityIsReported() throws Exception {
    certificates.issued("w", WITNESS);
    certificates.trustStore("trusted", Certificates.CA);
    start();

    certificates.issued(
        "branch", "CN=branch", "-ext", "bc:c", "-startdate", "-1d+5S", "-validity", "1");
    certificates.issuedBy("branch", "w", WITNESS);
    certificates.trustStore("trusted", Certificates.CA);

    awaitWitness(witness -> {
      assertThat(witness.state()).isEqualTo(State.NOT_READY);
      assertThat(witness.detail()).contains("CN=branch expired on ");
    });
  }

  private void start() {
    voters.addSetting("tls-keystore-password", PASSWORD);
    voters.addSetting("tls-truststore", certificates.file("trusted").toString());
    voters.addSetting("tls-truststore-password", PASSWORD);
    for (String id : voters.ids()) {
      voters.addSetting(
          "tls-keystore", certificates.file(id.equals("w") ? "w" : "node").toString());
      voters.start(id);
    }
    voters.awaitLeader();
    awaitWitness(witness -> assertThat(witness.state()).isEqualTo(State.UP_TO_DATE));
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
