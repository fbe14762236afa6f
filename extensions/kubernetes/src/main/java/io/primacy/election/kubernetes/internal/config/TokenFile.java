package io.primacy.election.kubernetes.internal.config;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Reads the token from a file for each request, because Kubernetes rotates it before it expires.
 * While the file is missing or empty, the last token stays in use.
 */
final class TokenFile implements Credentials {

  private final Path file;
  private final String initialToken;
  private volatile String lastToken;

  /**
   * @param initialToken the token to use until the file can be read; empty if there is none
   */
  TokenFile(Path file, String initialToken) {
    this.file = file;
    this.initialToken = initialToken;
    this.lastToken = initialToken;
  }

  @Override
  public Optional<String> token() throws IOException {
    try {
      String token = Credentials.readText(file);
      if (!token.isEmpty()) {
        lastToken = token;
      }
    } catch (IOException e) {
      if (lastToken.isEmpty()) {
        throw new IOException("the token cannot be read (" + e + "). Check the file.", e);
      }
    }
    return Optional.of(lastToken).filter(token -> !token.isEmpty());
  }

  @Override
  public boolean isSameAs(Credentials other) {
    return other instanceof TokenFile that
        && that.file.equals(file)
        && that.initialToken.equals(initialToken);
  }
}
