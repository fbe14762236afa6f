package io.primacy.election.core.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.primacy.election.Candidacy;
import io.primacy.election.spi.BackendException;
import io.primacy.testing.LogCapture;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.logging.Level;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The log and the operator get the warnings of a store about its configuration. */
class StoreWarningsTest extends ManualNodeFixture {

  private static final String OPEN = "Everybody may write {0}. Restrict access to it.";

  private LogCapture log;

  private List<String> logged() {
    return log.messagesAllAt(Level.WARNING);
  }

  @BeforeEach
  void listen() {
    log = LogCapture.of(Level.ALL, Node.class);
  }

  @AfterEach
  void stopListening() {
    log.close();
  }

  private void campaign() {
    node.election("ledger").campaign(Candidacy.plain(), nobody);
    pass(1_000);
  }

  @Test
  void aWarningIsLoggedWhenTheSessionOpensAndNotAgainAfterAnOutage() {
    store.warnings = () -> CompletableFuture.completedFuture(List.of(OPEN, "Another."));
    assertEquals(List.of(), logged());
    campaign();
    assertEquals(List.of(OPEN, "Another."), logged());

    long incarnation = node.session().incarnation();
    store.ignoresWrites = true;
    pass(10_000);
    store.ignoresWrites = false;
    pass(10_000);
    assertThat(node.session().incarnation())
        .as("another session is open")
        .isGreaterThan(incarnation);
    assertEquals(2, logged().size(), logged().toString());
  }

  @Test
  @Tag("slow")
  void theStoreIsAskedOnceADayAndNewWarningsAreLogged() {
    store.warnings = () -> CompletableFuture.completedFuture(List.of(OPEN, "30 days are left."));
    campaign();
    store.warnings = () -> CompletableFuture.completedFuture(List.of(OPEN, "29 days are left."));
    loop.pass(Duration.ofHours(23));
    assertEquals(List.of(OPEN, "30 days are left."), logged());
    loop.pass(Duration.ofHours(1));
    assertEquals(List.of(OPEN, "30 days are left.", "29 days are left."), logged());
  }

  @Test
  void aStoreThatIsAwayAtFirstIsAskedWhenItIsBack() {
    store.warnings = () -> CompletableFuture.completedFuture(List.of(OPEN));
    store.silent = true;
    campaign();
    pass(20_000);
    assertEquals(List.of(), logged());
    store.silent = false;
    pass(10_000);
    assertEquals(List.of(OPEN), logged());
  }

  @Test
  void aFailureIsLoggedOnceAndTheStoreIsAskedUntilItAnswers() {
    store.warnings = () -> CompletableFuture.failedFuture(new BackendException("No answer."));
    campaign();
    assertThat(node.election("ledger").leadership()).isPresent();
    String failure =
        "The request to the store for warnings failed: No answer. Retrying until it succeeds.";
    assertEquals(List.of(failure), logged());
    store.warnings = CompletableFuture::new; // Never answers, and blocks nothing.
    pass(90_000);
    assertThat(node.election("ledger").leadership()).isPresent();
    assertEquals(List.of(failure), logged());
    store.warnings = () -> CompletableFuture.completedFuture(List.of(OPEN));
    pass(60_000);
    assertEquals(List.of(failure, OPEN), logged());
  }

  @Test
  void operationsDoNotNeedASession() {
    store.warnings = () -> CompletableFuture.completedFuture(List.of(OPEN));
    var told = node.operations().storeWarnings().toCompletableFuture();
    assertFalse(told.isDone());
    pass(10);
    assertEquals(List.of(OPEN), told.join());
    assertEquals(List.of(), logged(), "the operator says it");

    store.warnings = () -> CompletableFuture.failedFuture(new BackendException("No answer."));
    var failed = node.operations().storeWarnings();
    pass(10);
    assertEquals("The request to the store for warnings failed: No answer.", failure(failed));
  }
}
