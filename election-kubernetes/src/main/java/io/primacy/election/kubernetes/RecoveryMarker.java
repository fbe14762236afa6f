package io.primacy.election.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.Optional;

/**
 * The Lease that holds the progress of a recovery. It exists from the first recovery on.
 *
 * <p>It has the label of the records, for two reasons. Their watch reports it, so nodes need not
 * poll it. And earlier releases print a command that deletes all records, which then also ends a
 * recovery.
 *
 * @param object missing if there is no such Lease
 */
record RecoveryMarker(JsonNode object) {

  static final String BEGAN = "primacy.io/recovery-began-at-version";
  static final String FLOOR = "primacy.io/recovered-above";

  /** The marker in the answer to a GET. */
  static RecoveryMarker of(Answer answer, Access access) {
    return switch (answer.kind(false)) {
      case DONE -> new RecoveryMarker(answer.body());
      case MISSING -> new RecoveryMarker(MissingNode.getInstance());
      default -> throw answer.failure(access);
    };
  }

  /** Its version of Kubernetes; 0 if it does not exist. */
  long resourceVersion() {
    return object.isMissingNode() ? 0 : LeaseObject.resourceVersion(object);
  }

  /** Empty if no recovery is under way. */
  Optional<byte[]> progress() {
    return Optional.of(LeaseObject.value(object)).filter(bytes -> bytes.length > 0);
  }

  /** The version that the cluster had when the present recovery began; 0 without one. */
  long began() {
    return progress().isPresent() ? LeaseObject.count(object, BEGAN) : 0;
  }

  /** The floor of the last recovery that has ended; 0 without one. */
  long floor() {
    return LeaseObject.count(object, FLOOR);
  }
}
