package io.primacy.election.service.health.internal;

import java.net.ConnectException;
import java.net.UnknownHostException;
import java.nio.channels.UnresolvedAddressException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/** Describes why a check failed. Many exceptions have no message, or just a host or file name. */
public final class FailureReason {

  /** Bounds the search, because a chain of causes can be circular. */
  private static final int MAX_CAUSES = 10;

  private FailureReason() {}

  public static String of(Throwable failure) {
    List<Throwable> chain =
        Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(MAX_CAUSES).toList();
    if (chain.stream().anyMatch(UnresolvedAddressException.class::isInstance)) {
      return "unknown host";
    }
    return chain.stream()
        .map(FailureReason::describe)
        .filter(description -> !description.isEmpty())
        .findFirst()
        .orElse(
            // This is how the HTTP client of the JDK reports a closed port.
            failure instanceof ConnectException
                ? "connection refused"
                : failure.getClass().getSimpleName());
  }

  private static String describe(Throwable failure) {
    String message = Objects.requireNonNullElse(failure.getMessage(), "").strip();
    if (failure instanceof UnknownHostException) {
      return "unknown host " + message;
    }
    if (failure instanceof AccessDeniedException) {
      return "permission denied: " + message;
    }
    if (failure instanceof NoSuchFileException) {
      return "no such file or directory: " + message;
    }
    return failure instanceof SSLException ? "TLS failed: " + message : message;
  }
}
