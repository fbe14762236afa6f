package io.primacy.election.kubernetes;

import io.primacy.election.spi.ShortFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;

/**
 * What proves to Kubernetes who sends a request. Thread-safe. Only {@link #token} and {@link #tls}
 * may block, so an event loop can call all other methods.
 */
interface Credentials {

  int MAX_BYTES = 1024 * 1024;

  /** A certificate of this client suffices, or none is needed. */
  Credentials NONE = Optional::empty;

  /**
   * The present token. Called for each request: it may read a file or run a program.
   *
   * @throws IOException with a message that ends with what to do
   */
  Optional<String> token() throws IOException;

  /** The configured certificates, with that of a login program. Fails as {@link #token} does. */
  default KubernetesTls tls(KubernetesTls configured) throws IOException {
    return configured;
  }

  /** Kubernetes has rejected the last credentials. */
  default void rejected() {}

  /** What requests are waiting for, as a clause that ends with what to do. */
  default Optional<String> delay() {
    return Optional.empty();
  }

  /** Whether these can stay in use, with what they remember, after the files were read again. */
  default boolean isSameAs(Credentials other) {
    return false;
  }

  /** Stops a program that is running. */
  default void close() {}

  static Credentials of(String token) {
    return () -> Optional.of(token);
  }

  /** The content of a file of Kubernetes with one line. */
  static String text(Path file) throws IOException {
    return new String(ShortFile.read(file, MAX_BYTES), StandardCharsets.UTF_8).strip();
  }
}
