package io.primacy.election.atomix;

import io.primacy.election.internal.OwnCertificate;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Notices that this voter's certificate has expired. Its open connections keep working, but the
 * next election may need a new one. Thread-safe.
 */
final class CertificateWatch {

  private final AtomixTls tls;
  private final AtomicBoolean isReading = new AtomicBoolean();
  private volatile OwnCertificate latest;

  CertificateWatch(AtomixTls tls) {
    this.tls = tls;
    this.latest = tls.files().context().own();
  }

  /**
   * Why the others would refuse a new connection. The callers' threads must not wait for a disk, so
   * a replaced file counts from the next call.
   */
  Optional<String> obstacle() {
    if (!isReading.getAndSet(true)) {
      try {
        AtomixThreads.daemon("atomix-certificate", this::read).start();
      } catch (OutOfMemoryError noThread) {
        isReading.set(false); // The next call tries again.
      }
    }
    return latest.expired().map(why -> why + ". Replace it, or correct the clock of its machine");
  }

  private void read() {
    try {
      latest = tls.files().context().own();
    } finally {
      isReading.set(false);
    }
  }
}
