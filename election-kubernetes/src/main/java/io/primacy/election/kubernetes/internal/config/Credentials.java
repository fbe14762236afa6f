package io.primacy.election.kubernetes.internal.config;

import io.primacy.election.spi.ShortFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Authenticates requests to Kubernetes. Thread-safe. Only {@link #token} and {@link #tls} may
 * block, so an event loop can call all other methods.
 */
public interface Credentials {

  int MAX_BYTES = 1024 * 1024;

  /** No token: the client certificate is enough, or no authentication is needed. */
  Credentials NONE = Optional::empty;

  /**
   * The current token. Called for each request, and may read a file or run a program.
   *
   * @throws IOException with a message that ends with what to do
   */
  Optional<String> token() throws IOException;

  /**
   * The configured certificates, with the client certificate of an exec plugin if there is one.
   * Fails as {@link #token} does.
   */
  default KubernetesTls tls(KubernetesTls configured) throws IOException {
    return configured;
  }

  /** Called when Kubernetes has rejected the last credentials. */
  default void rejected() {}

  /** What requests are waiting for, as a clause that ends with what to do. */
  default Optional<String> delay() {
    return Optional.empty();
  }

  /**
   * Whether these credentials, with their cached state, can stay in use after the configuration was
   * reread.
   */
  default boolean isSameAs(Credentials other) {
    return false;
  }

  /** Stops the exec plugin if it is running. */
  default void close() {}

  static Credentials of(String token) {
    return () -> Optional.of(token);
  }

  /** The content of a one-line Kubernetes file, such as a token. */
  static String text(Path file) throws IOException {
    return new String(ShortFile.read(file, MAX_BYTES), StandardCharsets.UTF_8).strip();
  }
}
