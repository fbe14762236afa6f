package io.primacy.election.atomix;

import io.primacy.election.internal.stores.DaemonThreads;
import io.primacy.election.internal.stores.OwnCertificate;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Detects that this voter's TLS certificate has expired, so that the voter can report itself as not
 * ready. Open connections keep working, but the next Raft election may need a new connection.
 * Thread-safe.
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
   * Completes with a description of the expiry, or empty if the certificate has not expired. Always
   * starts a reload, but waits for it only if the cached certificate has expired, because the file
   * may have been renewed since.
   */
  CompletableFuture<Optional<String>> checkExpiry() {
    CompletableFuture<OwnCertificate> current = reloadAsync();
    return latest.describeExpiry().isEmpty()
        ? CompletableFuture.completedFuture(Optional.empty())
        : current.thenApply(CertificateWatch::describeExpiry);
  }

  private static Optional<String> describeExpiry(OwnCertificate certificate) {
    return certificate
        .describeExpiry()
        .map(reason -> reason + ". Replace it, or correct the clock of its machine");
  }

  /* Reloads on a separate thread, because the callers are network threads and must not block. */
  private synchronized CompletableFuture<OwnCertificate> reloadAsync() {
    if (reading.isDone()) {
      try {
        reading =
            CompletableFuture.supplyAsync(
                this::read, task -> DaemonThreads.create("atomix-certificate", task).start());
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
