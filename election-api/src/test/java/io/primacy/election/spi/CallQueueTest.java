package io.primacy.election.spi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CallQueueTest {

  private final CallQueue queue = new CallQueue(() -> "no answer yet");
  private final CallQueue.Consumer worker = () -> {};
  private final SlowWrites slow = new SlowWrites(Duration.ofSeconds(10));
  private final CompletableFuture<WriteOutcome> write =
      queue.write(new QueuedWrite("bank/elections/ledger", 0, new byte[0], WritePurpose.OTHER));

  @BeforeEach
  void startWorker() {
    queue.handOverTo(worker);
  }

  @Test
  void aWriteIsNotBegunAgainBetweenItsResultAndItsRemoval() {
    assertThat(queue.beginWrites(worker, slow)).isPresent();
    // A future runs its latest callback first, so this one comes before the queue's own.
    var next = write.thenApply(outcome -> queue.beginWrites(worker, slow));

    write.complete(new WriteOutcome.Committed(1));

    assertThat(next.join()).isEmpty();
  }

  @Test
  void noOtherCallIsOfferedAgainBetweenItsResultAndItsRemoval() {
    var read = queue.read("bank/elections/ledger");
    var check = queue.checkConfig("n1");
    var listing = queue.list(1);
    var scan = queue.scan("", 1);
    var offered =
        List.of(
            read.thenApply(result -> queue.nextReads().size()),
            check.thenApply(result -> queue.configChecks().size()),
            listing.thenApply(result -> queue.listings().size()),
            scan.thenApply(result -> queue.scans().size()));

    read.complete(Optional.empty());
    check.complete(List.of());
    listing.complete(Optional.empty());
    scan.complete(Map.of());

    assertThat(offered).map(CompletableFuture::join).containsOnly(0);
  }

  @Test
  void aReplacedWorkerNeitherBeginsNorFailsCalls() {
    queue.beginWrites(worker, slow);

    assertThat(queue.handOverTo(() -> {})).containsExactly(write);

    assertThatIllegalStateException().isThrownBy(() -> queue.beginWrites(worker, slow));
    queue.failAll(worker, new BackendException("too late"));
    assertThat(write).isNotDone();
  }
}
