package io.primacy.election.spi;

import io.primacy.election.internal.stores.ShortFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the machine that a Kubernetes pod runs on. Since Kubernetes 1.30, the pod's service account
 * token, a JWT, names that machine, so no permission or environment variable is needed.
 */
final class PodToken {

  static final Path FILE = Path.of("/var/run/secrets/kubernetes.io/serviceaccount/token");

  private static final int MAX_BYTES = 64 * 1024;
  private static final Pattern MACHINE =
      Pattern.compile("\"node\"\\s*:\\s*\\{\\s*\"name\"\\s*:\\s*\"([a-z0-9.-]{1,253})\"");

  private PodToken() {}

  /**
   * Returns the name of the machine; empty outside Kubernetes, or if the token does not name it.
   */
  static Optional<String> machine(Path file) {
    try {
      String token = new String(ShortFile.read(file, MAX_BYTES), StandardCharsets.US_ASCII);
      String[] parts = token.strip().split("\\.", -1);
      // A JWT has the form header.claims.signature.
      if (parts.length != 3) {
        return Optional.empty();
      }
      byte[] claims = Base64.getUrlDecoder().decode(parts[1]);
      Matcher machine = MACHINE.matcher(new String(claims, StandardCharsets.UTF_8));
      return machine.find() ? Optional.of(machine.group(1)) : Optional.empty();
    } catch (IOException | IllegalArgumentException | SecurityException _) {
      return Optional.empty(); // The name is only informational.
    }
  }
}
