package io.primacy.election.kubernetes.internal.leases;

import io.primacy.election.kubernetes.internal.client.Answer;
import io.primacy.election.kubernetes.internal.config.Access;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * The Lease that holds the progress of a recovery. The first recovery creates it, and it remains
 * afterwards.
 *
 * <p>It has the same label as the records, so their watch reports it, and nodes need not poll it.
 *
 * @param object the Lease's JSON; a missing node if there is no such Lease
 */
record RecoveryMarker(JsonNode object) {

  static final String START_ANNOTATION = "primacy.io/recovery-began-at-version";
  static final String FLOOR_ANNOTATION = "primacy.io/recovered-above";

  /** Returns the marker from the response to a GET request. */
  static RecoveryMarker of(Answer answer, Access access) {
    return switch (answer.classify(/* isCreation= */ false)) {
      case DONE -> new RecoveryMarker(answer.body());
      case MISSING -> new RecoveryMarker(MissingNode.getInstance());
      default -> throw answer.toException(access);
    };
  }

  /** Returns the marker's resourceVersion; 0 if it does not exist. */
  long resourceVersion() {
    return object.isMissingNode() ? 0 : LeaseObject.resourceVersion(object);
  }

  /** Returns the saved progress; empty if no recovery is under way. */
  Optional<byte[]> progress() {
    return Optional.of(LeaseObject.value(object)).filter(bytes -> bytes.length > 0);
  }

  /** Returns the cluster's resourceVersion when the current recovery began; 0 if there is none. */
  long startResourceVersion() {
    return progress().isPresent() ? LeaseObject.numericAnnotation(object, START_ANNOTATION) : 0;
  }

  /**
   * Returns the version above which the last completed recovery raised all records; 0 if there was
   * no recovery.
   */
  long floor() {
    return LeaseObject.numericAnnotation(object, FLOOR_ANNOTATION);
  }
}
