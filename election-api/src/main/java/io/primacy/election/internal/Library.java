package io.primacy.election.internal;

import io.primacy.election.spi.BackendException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Supplier;

/**
 * A library that a store needs. In Maven, the application's version replaces ours. What counts is
 * whether the store links with it, so that no version that works is refused.
 */
public final class Library {

  private final String title;
  private final String artifact;
  private final String needed;
  private final Class<?> user;

  /**
   * @param artifact as {@code group:name}
   * @param needed the versions that are known to work
   * @param user a class whose loader sees the library
   */
  public Library(String title, String artifact, String needed, Class<?> user) {
    this.title = title;
    this.artifact = artifact;
    this.needed = needed;
    this.user = user;
  }

  /**
   * Runs code that links with what other versions lack.
   *
   * @throws BackendException if it does not link
   */
  public void require(Supplier<?> probe) {
    try {
      Objects.requireNonNull(probe.get());
    } catch (NoClassDefFoundError e) {
      throw new BackendException(
          "Cannot load the class %s. %s, with all of its dependencies."
              .formatted(String.valueOf(e.getMessage()).replace('/', '.'), mismatch()),
          e);
    } catch (LinkageError e) {
      throw new BackendException(mismatch() + ".", e);
    }
  }

  /** Names the version that was found and the one that is needed. */
  public String mismatch() {
    return "The class path has %s, but this store needs %s: set that version of %s in your build"
        .formatted(
            version().map(found -> title + " " + found).orElse("no known version of " + title),
            needed,
            artifact);
  }

  private Optional<String> version() {
    String path = "META-INF/maven/" + artifact.replace(':', '/') + "/pom.properties";
    try (InputStream file = user.getClassLoader().getResourceAsStream(path)) {
      Properties pom = new Properties();
      if (file != null) {
        pom.load(file);
      }
      return Optional.ofNullable(pom.getProperty("version"));
    } catch (IOException e) {
      return Optional.empty();
    }
  }
}
