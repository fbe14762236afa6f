package io.primacy.election.kubernetes.internal.config;

import io.primacy.election.internal.stores.ShortFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Authenticates requests to Kubernetes. Thread-safe. Only {@link #token} and {@link #tls} may
 * block, so an event loop can call all other methods.
 */
public interface Credentials {

  /** The maximum size of a token, certificate or key file. */
  int MAX_BYTES = 1024 * 1024;

  /** No token: the client certificate is enough, or no authentication is needed. */
  Credentials NONE = Optional::empty;

  /**
   * Returns the current token. Called for each request, and may read a file or run a program.
   *
   * @throws IOException if the token cannot be obtained; the message ends with a remedy
   */
  Optional<String> token() throws IOException;

  /**
   * Returns the configured certificates, with the client certificate of an exec plugin if there is
   * one. Fails as {@link #token} does.
   */
  default KubernetesTls tls(KubernetesTls configured) throws IOException {
    return configured;
  }

  /** Called when Kubernetes has rejected the last credentials. */
  default void onRejected() {}

  /** Describes a login that is holding up requests, with a remedy; empty if there is none. */
  default Optional<String> describePendingLogin() {
    return Optional.empty();
  }

  /**
   * Returns whether these credentials, with their cached state, can stay in use after the
   * configuration was reread.
   */
  default boolean isSameAs(Credentials other) {
    return false;
  }

  /** Stops the exec plugin if it is running. */
  default void close() {}

  static Credentials of(String token) {
    return () -> Optional.of(token);
  }

  /** Reads a small text file, such as a token, and strips surrounding whitespace. */
  static String readText(Path file) throws IOException {
    return new String(ShortFile.read(file, MAX_BYTES), StandardCharsets.UTF_8).strip();
  }
}
