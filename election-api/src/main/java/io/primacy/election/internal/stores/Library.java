package io.primacy.election.internal.stores;

import io.primacy.election.spi.BackendException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Supplier;

/**
 * Checks that the class path has a usable version of a library that a store needs. Maven lets an
 * application override the version that Primacy declares. The check runs code instead of comparing
 * version numbers, so that it never rejects a version that works.
 */
public final class Library {

  private final String title;
  private final String artifact;
  private final String supportedVersions;
  private final Class<?> clientClass;

  /**
   * Describes a library.
   *
   * @param title the library's name, for messages
   * @param artifact the Maven coordinates, as {@code group:name}
   * @param supportedVersions the versions that are known to work
   * @param clientClass a class whose loader sees the library, or one of the library itself
   */
  public Library(String title, String artifact, String supportedVersions, Class<?> clientClass) {
    this.title = title;
    this.artifact = artifact;
    this.supportedVersions = supportedVersions;
    this.clientClass = clientClass;
  }

  /**
   * Runs a probe, which must use a class or method that incompatible versions lack, and return any
   * non-null value.
   *
   * @throws BackendException if the probe throws a {@link LinkageError}
   */
  public void require(Supplier<?> probe) {
    try {
      Objects.requireNonNull(probe.get());
    } catch (NoClassDefFoundError e) {
      throw new BackendException(
          "Cannot load the class %s. %s, with all of its dependencies."
              .formatted(String.valueOf(e.getMessage()).replace('/', '.'), mismatchMessage()),
          e);
    } catch (LinkageError e) {
      throw new BackendException(mismatchMessage() + ".", e);
    }
  }

  /** Returns a message that names the version that was found and the one that is needed. */
  public String mismatchMessage() {
    return "The class path has %s, but this store needs %s: set that version of %s in your build"
        .formatted(
            version().map(found -> title + " " + found).orElse("no known version of " + title),
            supportedVersions,
            artifact);
  }

  private Optional<String> version() {
    String path = "META-INF/maven/" + artifact.replace(':', '/') + "/pom.properties";
    try (InputStream file = clientClass.getClassLoader().getResourceAsStream(path)) {
      Properties pom = new Properties();
      if (file != null) {
        pom.load(file);
      }
      return Optional.ofNullable(pom.getProperty("version")).or(this::versionInManifest);
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  /* A jar that Gradle has built has no pom.properties. */
  private Optional<String> versionInManifest() {
    boolean isLibrarysClass = artifact.startsWith(clientClass.getPackageName() + ":");
    return isLibrarysClass
        ? Optional.ofNullable(clientClass.getPackage().getImplementationVersion())
        : Optional.empty();
  }
}
