package io.primacy.election.atomix;

import io.primacy.election.internal.OwnCertificate;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Notices that this voter's certificate has expired. Its open connections keep working, but the
 * next election may need a new one. Thread-safe.
 */
final class CertificateWatch {

  private final AtomixTls tls;
  private volatile OwnCertificate latest;
  private CompletableFuture<OwnCertificate> reading; // Guarded by this.

  CertificateWatch(AtomixTls tls) {
    this.tls = tls;
    this.latest = tls.files().context().own();
    this.reading = CompletableFuture.completedFuture(latest);
  }

  /**
   * Why the others would refuse a new connection. The answer waits for the disk only if the
   * certificate of the previous read has expired, because the file may have been renewed since.
   */
  CompletableFuture<Optional<String>> obstacle() {
    CompletableFuture<OwnCertificate> current = readAgain();
    return latest.expired().isEmpty()
        ? CompletableFuture.completedFuture(Optional.empty())
        : current.thenApply(CertificateWatch::obstacleOf);
  }

  private static Optional<String> obstacleOf(OwnCertificate own) {
    return own.expired().map(why -> why + ". Replace it, or correct the clock of its machine");
  }

  /* The callers' threads serve the network, so they must not wait for a disk. */
  private synchronized CompletableFuture<OwnCertificate> readAgain() {
    if (reading.isDone()) {
      try {
        reading =
            CompletableFuture.supplyAsync(
                this::read, task -> AtomixThreads.daemon("atomix-certificate", task).start());
      } catch (OutOfMemoryError noThread) {
        reading = CompletableFuture.failedFuture(noThread); // The next call tries again.
      }
    }
    return reading;
  }

  private OwnCertificate read() {
    latest = tls.files().context().own();
    return latest;
  }
}
