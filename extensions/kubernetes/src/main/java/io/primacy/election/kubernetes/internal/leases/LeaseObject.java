package io.primacy.election.kubernetes.internal.leases;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.primacy.election.internal.text.Excerpt;
import io.primacy.election.kubernetes.internal.Json;
import io.primacy.election.spi.BackendException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Locale;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Maps records to Kubernetes Lease objects: derives object names, builds request bodies, and reads
 * fields from responses. The record itself is stored in an annotation, and {@link LeaseSpec} fills
 * in the standard fields only for display.
 */
public final class LeaseObject {

  /** The label on all records of a Primacy namespace; see {@link #label}. */
  public static final String NAMESPACE_LABEL = "primacy.io/namespace";

  /** The label on a Primacy namespace's {@link OffsetLease}. */
  static final String VERSIONS_LABEL = "primacy.io/versions";

  /** The annotation with the offset that is added to an object's resourceVersion. */
  public static final String OFFSET_ANNOTATION = "primacy.io/added-to-versions";

  private static final String MANAGED_BY = "app.kubernetes.io/managed-by";
  private static final String PATH_ANNOTATION = "primacy.io/path";
  private static final String RECORD_ANNOTATION = "primacy.io/record";
  private static final String NONCE_ANNOTATION = "primacy.io/write";

  private static final int HASH_BYTES = 16;
  private static final int READABLE_LENGTH = 200; // A name has at most 253 characters.

  private LeaseObject() {}

  /**
   * Returns the object name for a path. Kubernetes names allow neither upper case nor underscores,
   * so a hash keeps different paths distinct.
   */
  public static String name(String path) {
    String readable = path.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]", "-");
    return "primacy-"
        + readable.substring(0, Math.min(readable.length(), READABLE_LENGTH))
        + "-"
        + hash(path);
  }

  /**
   * Returns the label value for a namespace: the namespace itself, or its hash if Kubernetes would
   * reject it.
   */
  public static String label(String namespace) {
    return namespace.matches("[A-Za-z0-9]([A-Za-z0-9._-]{0,61}[A-Za-z0-9])?")
        ? namespace
        : hash(namespace);
  }

  /** Returns a hash that is valid in both a name and a label. */
  static String hash(String text) {
    try {
      byte[] digest = MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8));
      return HexFormat.of().formatHex(Arrays.copyOf(digest, HASH_BYTES));
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError(e); // Every JDK has SHA-256.
    }
  }

  /**
   * Returns the body of a request that creates a record's object.
   *
   * @param offset the object's version offset; see {@link VersionHistory}
   * @param nonce a random number: without it, Kubernetes would not give equal content a new version
   */
  public static byte[] createBody(
      String namespace, String path, byte[] value, long offset, long nonce) {
    ObjectNode object = Json.MAPPER.createObjectNode();
    object.put("apiVersion", "coordination.k8s.io/v1").put("kind", "Lease");
    withOffset(putContent(object, namespace, path, value, nonce), offset).put("name", name(path));
    return bytes(object);
  }

  /**
   * Returns the body of a request that creates the {@link OffsetLease}. Its label differs from the
   * records', so that an administrator can delete the records without deleting it.
   */
  static byte[] createOffsetLeaseBody(String namespace, long offset) {
    ObjectNode object = Json.MAPPER.createObjectNode();
    object.put("apiVersion", "coordination.k8s.io/v1").put("kind", "Lease");
    ObjectNode metadata = object.putObject("metadata").put("name", name(namespace));
    metadata.putObject("labels").put(MANAGED_BY, "primacy").put(VERSIONS_LABEL, label(namespace));
    metadata.putObject("annotations").put(PATH_ANNOTATION, namespace);
    withOffset(metadata, offset);
    return bytes(object);
  }

  /** Returns the body of a PATCH that sets the offset if the object has this resourceVersion. */
  static byte[] raiseOffsetLeaseBody(long offset, long resourceVersion) {
    ObjectNode object = Json.MAPPER.createObjectNode();
    withOffset(object.putObject("metadata"), offset)
        .put("resourceVersion", Long.toString(resourceVersion));
    return bytes(object);
  }

  /**
   * Returns the body of a PATCH that gives a record a new version and offset, and keeps its
   * content.
   */
  static byte[] raiseBody(long offset, long resourceVersion, long nonce) {
    ObjectNode object = Json.MAPPER.createObjectNode();
    ObjectNode metadata = object.putObject("metadata");
    metadata.putObject("annotations").put(NONCE_ANNOTATION, Long.toHexString(nonce));
    withOffset(metadata, offset).put("resourceVersion", Long.toString(resourceVersion));
    return bytes(object);
  }

  /**
   * Returns the body of a request that writes the {@link RecoveryMarker}, with its progress and one
   * numeric annotation.
   *
   * @param resourceVersion the expected version; 0 to create the marker
   */
  static byte[] markerBody(
      String namespace, byte[] progress, String annotation, long number, long resourceVersion) {
    ObjectNode object = Json.MAPPER.createObjectNode();
    object.put("apiVersion", "coordination.k8s.io/v1").put("kind", "Lease");
    ObjectNode metadata = object.putObject("metadata").put("name", markerName(namespace));
    metadata.putObject("labels").put(MANAGED_BY, "primacy").put(NAMESPACE_LABEL, label(namespace));
    metadata
        .putObject("annotations")
        .put(RECORD_ANNOTATION, Base64.getEncoder().encodeToString(progress))
        .put(annotation, Long.toString(number));
    if (resourceVersion > 0) {
      metadata.put("resourceVersion", Long.toString(resourceVersion));
    }
    return bytes(object);
  }

  /**
   * Returns the name of the {@link RecoveryMarker}. {@code kubectl delete} works in name order, so
   * the marker is deleted after the records, whose names start with "primacy-".
   */
  public static String markerName(String namespace) {
    return "recovery-of-" + name(namespace);
  }

  private static ObjectNode withOffset(ObjectNode metadata, long offset) {
    if (offset > 0) {
      metadata.withObjectProperty("annotations").put(OFFSET_ANNOTATION, Long.toString(offset));
    }
    return metadata;
  }

  /**
   * Returns the body of a PATCH that replaces the record if the object has this resourceVersion.
   */
  static byte[] replaceBody(
      String namespace, String path, byte[] value, long offset, long resourceVersion, long nonce) {
    ObjectNode object = Json.MAPPER.createObjectNode();
    withOffset(putContent(object, namespace, path, value, nonce), offset)
        .put("resourceVersion", Long.toString(resourceVersion));
    return bytes(object);
  }

  /* Adds a record's labels, annotations and spec to the object, and returns its metadata. */
  private static ObjectNode putContent(
      ObjectNode object, String namespace, String path, byte[] value, long nonce) {
    ObjectNode metadata = object.putObject("metadata");
    metadata.putObject("labels").put(MANAGED_BY, "primacy").put(NAMESPACE_LABEL, label(namespace));
    metadata
        .putObject("annotations")
        .put(PATH_ANNOTATION, path)
        .put(RECORD_ANNOTATION, Base64.getEncoder().encodeToString(value))
        .put(NONCE_ANNOTATION, Long.toHexString(nonce));
    object.set("spec", LeaseSpec.of(path, value));
    return metadata;
  }

  private static byte[] bytes(JsonNode object) {
    try {
      return Json.MAPPER.writeValueAsBytes(object);
    } catch (JacksonException e) {
      throw new AssertionError(e); // Cannot happen: the tree has only plain values.
    }
  }

  /**
   * Returns the record's bytes. If another program has damaged the encoding, returns the raw text,
   * which no node can parse.
   */
  static byte[] value(JsonNode object) {
    String text = annotation(object, RECORD_ANNOTATION);
    try {
      return Base64.getDecoder().decode(text);
    } catch (IllegalArgumentException _) {
      return text.getBytes(UTF_8);
    }
  }

  /** Returns the version offset in the object's annotation; 0 if it has none. */
  public static long offset(JsonNode object) {
    return numericAnnotation(object, OFFSET_ANNOTATION);
  }

  /** Returns the positive number in an annotation; 0 if the annotation is missing. */
  static long numericAnnotation(JsonNode object, String annotation) {
    String text = annotation(object, annotation);
    return text.isEmpty() ? 0 : parsePositive(annotation, text);
  }

  /**
   * Returns the UID, which differs for each creation of an object, but survives a restore of etcd.
   */
  static String uid(JsonNode object) {
    return object.path("metadata").path("uid").asString("");
  }

  /**
   * Returns whether the object holds a record. False for Primacy's other Leases, and for a copy of
   * a record under another name.
   */
  static boolean isRecord(JsonNode object) {
    return path(object).contains("/") && name(object).equals(name(path(object)));
  }

  /** Returns the resourceVersion of an object or of a list. */
  public static long resourceVersion(JsonNode object) {
    return parsePositive(
        "resourceVersion", object.path("metadata").path("resourceVersion").asString(""));
  }

  /** Returns when the API server created the object, on its own clock. */
  static Instant createdAt(JsonNode object) {
    String text = object.path("metadata").path("creationTimestamp").asString("");
    try {
      return Instant.parse(text);
    } catch (DateTimeParseException _) {
      throw BackendException.refused(
          "the creationTimestamp of the Lease "
              + name(object)
              + " is '"
              + Excerpt.of(text)
              + "', which is not a time. Check that the server is a Kubernetes API server.");
    }
  }

  public static String name(JsonNode object) {
    return object.path("metadata").path("name").asString("");
  }

  /** Returns the path of the record that an object contains, as {@code NAMESPACE/KIND/NAME}. */
  static String path(JsonNode object) {
    return annotation(object, PATH_ANNOTATION);
  }

  private static String annotation(JsonNode object, String name) {
    return object.path("metadata").path("annotations").path(name).asString("");
  }

  private static long parsePositive(String field, String text) {
    try {
      long number = Long.parseLong(text);
      if (number > 0) {
        return number;
      }
    } catch (NumberFormatException _) {
      // Falls through to the exception below.
    }
    throw BackendException.refused(
        "the "
            + field
            + " of an object in Kubernetes is '"
            + text
            + "', and Primacy needs a positive number of at most 63 bits. Use another store.");
  }
}
