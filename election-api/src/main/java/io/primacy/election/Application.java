package io.primacy.election;

import static java.util.Objects.requireNonNull;

import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Identifies an application among others that use the same store. If two applications take part in
 * one election, only one of them does its work, because the election has only one leader.
 *
 * @param name the display name, for example {@code Customer Portal}
 * @param schemas the database schema of the application's tables. Applications with the same name
 *     can belong to different customers, with a schema each. The set has several entries if the
 *     choice depends on which schema exists, and is empty if the schema is unknown
 */
public record Application(String name, Set<String> schemas) {

  public Application {
    requireNonNull(name, "name");
    schemas = Collections.unmodifiableSet(new TreeSet<>(schemas));
  }

  /**
   * Returns whether the two are certainly different applications. An unknown schema does not count
   * as a difference.
   */
  public boolean differsFrom(Application other) {
    boolean schemasDiffer =
        !schemas.isEmpty()
            && !other.schemas.isEmpty()
            && Collections.disjoint(schemas, other.schemas);
    return !name.equals(other.name) || schemasDiffer;
  }

  /** Returns a description for messages, for example {@code "portal" (schema "north")}. */
  @Override
  public String toString() {
    List<String> quotedSchemas = schemas.stream().map(Application::quoted).toList();
    return quoted(name)
        + (quotedSchemas.isEmpty() ? "" : " (schema " + String.join(" or ", quotedSchemas) + ")");
  }

  /* Replaces line breaks and terminal control characters, so that the text is safe to log. */
  private static String quoted(String text) {
    return '"' + text.replaceAll("[\\p{Cc}\\p{Cf}\\p{Cs}\\p{Zl}\\p{Zp}]", "?") + '"';
  }
}
