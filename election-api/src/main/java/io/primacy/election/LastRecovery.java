package io.primacy.election;

import static java.util.Objects.requireNonNull;

/**
 * The last time that the store was recovered, because it may have lost writes. Anything that was
 * written before that time can be missing, such as the record of a job's last run.
 *
 * @param wallMillis when the last leadership before the recovery had certainly ended, on the clock
 *     of the store's server
 * @param cause the sign that the store may have lost writes
 * @param evidence why it was safe to continue, or who accepted the store
 * @param floor a number that is higher than all fencing tokens before the recovery, and lower than
 *     all tokens after it
 */
public record LastRecovery(long wallMillis, String cause, String evidence, long floor) {

  public LastRecovery {
    requireNonNull(cause, "cause");
    requireNonNull(evidence, "evidence");
  }
}
