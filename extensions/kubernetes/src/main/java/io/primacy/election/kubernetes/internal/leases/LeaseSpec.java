package io.primacy.election.kubernetes.internal.leases;

import io.primacy.election.internal.stores.RecordKinds;
import io.primacy.election.kubernetes.internal.leases.RecordText.Term;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Fills in the standard fields of a Lease, which {@code kubectl} shows. They are derived from the
 * record, and Primacy never reads them.
 *
 * <p>A field is only set where it means what Kubernetes documents. An election is not renewed, so
 * it has no duration, which would make it look expired. Tokens have gaps, so they cannot serve as
 * leaseTransitions.
 */
final class LeaseSpec {

  private static final String HOLDER = "holderIdentity";
  private static final String ACQUIRED = "acquireTime";
  private static final String RENEWED = "renewTime";
  private static final String DURATION = "leaseDurationSeconds";

  /* Kubernetes would refuse the whole write for a value that is outside these limits. */
  private static final DateTimeFormatter MICROSECONDS =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSSSS'Z'", Locale.ROOT)
          .withZone(ZoneOffset.UTC);
  private static final long MAX_MILLIS = Instant.parse("9999-01-01T00:00:00Z").toEpochMilli();
  private static final String PRINTABLE = "[!-~]{1,512}";

  private LeaseSpec() {}

  /**
   * Returns the spec for a record. Fields that do not apply are null, so that a PATCH removes their
   * old values.
   *
   * @param path namespace, kind and name of the record
   */
  static ObjectNode of(String path, byte[] value) {
    ObjectNode spec = JsonNodeFactory.instance.objectNode();
    spec.putNull(HOLDER).putNull(ACQUIRED).putNull(RENEWED).putNull(DURATION);
    String[] parts = path.split("/", -1);
    if (parts.length == 3 && parts[1].equals(RecordKinds.ELECTIONS)) {
      putElectionFields(spec, new RecordText(value));
    } else if (parts.length == 3 && parts[1].equals(RecordKinds.SESSIONS)) {
      putSessionFields(spec, parts[2], new RecordText(value));
    }
    return spec;
  }

  private static void putElectionFields(ObjectNode spec, RecordText record) {
    Optional<Term> leadership = record.leadership();
    if (leadership.isPresent()) {
      putHolder(spec, leadership.get().leader().node());
      if (record.number("transition", "token").equals(OptionalLong.of(leadership.get().token()))) {
        putTime(spec, ACQUIRED, record.number("transition", "at"));
      }
    }
  }

  private static void putSessionFields(ObjectNode spec, String node, RecordText record) {
    if (record.openSession(node).isEmpty()) {
      return;
    }
    // A stored session can still have the process name of the run before it.
    boolean isCurrentRun =
        record.text("session", "process-run").equals(record.text("session", "run"));
    putHolder(spec, node);
    record
        .text("session", "process")
        .filter(_ -> isCurrentRun)
        .ifPresent(name -> putHolder(spec, name));
    putTime(spec, RENEWED, record.number("session", "at"));
    long seconds = (record.number("session", "lease").orElse(0) + 999) / 1000;
    if (seconds > 0 && seconds <= Integer.MAX_VALUE) {
      spec.put(DURATION, seconds);
    }
  }

  private static void putHolder(ObjectNode spec, String name) {
    if (name.matches(PRINTABLE)) {
      spec.put(HOLDER, name);
    }
  }

  private static void putTime(ObjectNode spec, String field, OptionalLong millis) {
    if (millis.isPresent() && millis.getAsLong() > 0 && millis.getAsLong() < MAX_MILLIS) {
      spec.put(field, MICROSECONDS.format(Instant.ofEpochMilli(millis.getAsLong())));
    }
  }
}
