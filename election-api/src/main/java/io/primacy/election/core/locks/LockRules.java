package io.primacy.election.core.locks;

import io.primacy.election.core.locks.LockRecord.Claim;
import io.primacy.election.core.record.ElectionRecord.Holder;
import io.primacy.election.core.safety.LockSafety;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Decides what one bucket (a {@link LockRecord}) should contain, and where each request of this
 * node stands in it. A pure function.
 *
 * @param version the record's version; 0 if the record is absent, or has not been seen yet
 * @param gone the sessions that are proven to have ended
 */
record LockRules(
    LockSafety safety, LockRecord record, long version, Claimant self, Set<Holder> gone) {

  /**
   * The space for claims in a record. The rest is reserved for {@link LockRecord#lost}, which lists
   * the holders that lost their locks.
   */
  static final int MAX_CLAIM_BYTES = 52 * 1024;

  static final int MAX_LOST_ENTRIES = 64;

  /**
   * This node, as its claims name it.
   *
   * @param mayClaim false while its generation is not yet {@linkplain LockSafety#isUsable usable},
   *     so that it may only remove claims
   */
  record Claimant(Holder holder, long generation, boolean mayClaim) {}

  /**
   * The keys that one attempt of a request wants in one bucket.
   *
   * @param requestedAt the wall-clock time of the request, for display only
   */
  record ClaimRequest(long id, List<String> keys, String owner, long requestedAt) {

    List<Claim> claims(Holder holder, long generation, long token) {
      return keys.stream()
          .map(key -> new Claim(key, holder, generation, id, token, requestedAt, owner, Map.of()))
          .toList();
    }
  }

  /** Where a request stands in a bucket. */
  sealed interface QueuePosition {

    /** The request has the first claim of each of its keys. */
    record First(long token) implements QueuePosition {}

    /** The request's claims are queued behind the claims of these sessions. */
    record Behind(Set<Holder> holders) implements QueuePosition {}

    /** The request has timed out, so it does not queue behind the claims of these sessions. */
    record Blocked(Set<Holder> holders) implements QueuePosition {}

    /** An earlier request of this node wants one of the same keys. */
    record BehindOwn() implements QueuePosition {}

    /** The record has no room for the claims of this request or of an earlier request. */
    record BucketFull() implements QueuePosition {}

    /** The request's claims are still to be written. */
    record WritePending() implements QueuePosition {}
  }

  /**
   * The result of {@link LockRules#decide}.
   *
   * @param next what the record should contain
   * @param positions each request's position in the current record, by request id
   */
  record Decision(LockRecord next, Map<Long, QueuePosition> positions) {

    /**
     * Returns how many sessions must leave before any waiter of this node can advance; 0 if none
     * waits.
     */
    int sessionsAhead() {
      return positions.values().stream()
          .flatMapToInt(position ->
              switch (position) {
                case QueuePosition.Behind(Set<Holder> holders) -> IntStream.of(holders.size());
                case QueuePosition.BucketFull _ -> IntStream.of(1);
                case QueuePosition.First _,
                    QueuePosition.Blocked _,
                    QueuePosition.BehindOwn _,
                    QueuePosition.WritePending _ ->
                    IntStream.empty();
              })
          .min()
          .orElse(0);
    }
  }

  /**
   * Removes the claims that this node no longer wants and those of sessions that are gone, and
   * appends new ones. Their token is the version that the write replaces. A node has at most one
   * claim for each key, so one write never gives out the same token twice for a key.
   *
   * <p>A request whose wait is over keeps or gets claims only if they are first. So it leaves the
   * queue only by a write that finds it behind another claim, and a claim that reaches the front is
   * always granted. Otherwise, requests could keep refusing each other while nobody holds the key.
   *
   * @param requests this node's requests, oldest first
   * @param timedOut the requests whose wait is over
   */
  Decision decide(Collection<ClaimRequest> requests, Set<Long> timedOut) {
    Set<Long> wanted = new HashSet<>();
    requests.forEach(request -> wanted.add(request.id()));
    List<Claim> claims = new ArrayList<>();
    Map<String, Long> lost = new LinkedHashMap<>(record.lost());
    for (Claim claim : record.claims()) {
      boolean isOwnClaim = isOwn(claim);
      if (isOwnClaim ? wanted.contains(claim.request()) : !gone.contains(claim.holder())) {
        claims.add(claim);
      } else if (safety.isLost(isOwnClaim, claim.generation(), self.generation())) {
        addLost(lost, claim);
      }
    }
    Map<Long, QueuePosition> positions = positionsOf(record.claims());
    positions.keySet().retainAll(wanted);
    if (!timedOut.isEmpty()) {
      Map<Long, QueuePosition> remaining = positionsOf(claims);
      claims.removeIf(claim ->
          isOwn(claim)
              && timedOut.contains(claim.request())
              && remaining.get(claim.request()) instanceof QueuePosition.Behind);
    }
    append(requests, timedOut, claims, positions);
    // A missing record is first created empty, to learn a version above all earlier tokens.
    return new Decision(
        version == 0 ? LockRecord.EMPTY : new LockRecord(claims, lost, record.unknownLines()),
        positions);
  }

  private boolean isOwn(Claim claim) {
    return claim.holder().equals(self.holder());
  }

  private static void addLost(Map<String, Long> lost, Claim claim) {
    String node = claim.holder().node();
    Long before = lost.remove(node);
    lost.put(node, before == null ? claim.generation() : Math.max(before, claim.generation()));
    while (lost.size() > MAX_LOST_ENTRIES) {
      lost.remove(lost.keySet().iterator().next());
    }
  }

  /** Returns the position of each request of this node that has a claim in the list. */
  private Map<Long, QueuePosition> positionsOf(List<Claim> claims) {
    Map<String, List<Holder>> queues = new HashMap<>();
    Map<Long, Set<Holder>> ahead = new HashMap<>();
    Map<Long, QueuePosition> positions = new HashMap<>();
    for (Claim claim : claims) {
      List<Holder> queue = queues.computeIfAbsent(claim.key(), _ -> new ArrayList<>(1));
      if (isOwn(claim)) {
        Set<Holder> holders = ahead.computeIfAbsent(claim.request(), request -> new HashSet<>());
        holders.addAll(queue);
        positions.put(
            claim.request(),
            holders.isEmpty()
                ? new QueuePosition.First(claim.token())
                : new QueuePosition.Behind(holders));
      }
      queue.add(claim.holder());
    }
    return positions;
  }

  /** Appends the claims of the requests without a position, and assigns their positions. */
  private void append(
      Collection<ClaimRequest> requests,
      Set<Long> timedOut,
      List<Claim> claims,
      Map<Long, QueuePosition> positions) {
    Set<String> takenKeys = new HashSet<>();
    claims.stream().filter(this::isOwn).forEach(claim -> takenKeys.add(claim.key()));
    int bytes = -1; // Counted only if there is something to append.
    for (ClaimRequest request : requests) {
      if (positions.containsKey(request.id())) {
        continue;
      }
      Set<Holder> blockers =
          timedOut.contains(request.id()) ? claimantsOf(request, claims) : Set.of();
      if (request.keys().stream().anyMatch(takenKeys::contains)) {
        positions.put(request.id(), new QueuePosition.BehindOwn());
      } else if (!blockers.isEmpty()) {
        positions.put(request.id(), new QueuePosition.Blocked(blockers));
        continue; // The request will be refused, so it must not block later requests.
      } else if (!self.mayClaim()) {
        positions.put(request.id(), new QueuePosition.WritePending());
      } else {
        List<Claim> newClaims = request.claims(self.holder(), self.generation(), version);
        bytes = bytes < 0 ? LockRecord.bytes(claims) + unknownLineBytes() : bytes;
        // After one request does not fit, reject the rest, or small ones could starve a large one.
        bytes += bytes > MAX_CLAIM_BYTES ? 0 : LockRecord.bytes(newClaims);
        if (bytes <= MAX_CLAIM_BYTES) {
          claims.addAll(newClaims);
        }
        positions.put(
            request.id(),
            bytes <= MAX_CLAIM_BYTES
                ? new QueuePosition.WritePending()
                : new QueuePosition.BucketFull());
      }
      takenKeys.addAll(request.keys());
    }
  }

  private static Set<Holder> claimantsOf(ClaimRequest request, List<Claim> claims) {
    return claims.stream()
        .filter(claim -> request.keys().contains(claim.key()))
        .map(Claim::holder)
        .collect(Collectors.toSet());
  }

  private int unknownLineBytes() {
    return record.unknownLines().isEmpty()
        ? 0
        : new LockRecord(List.of(), Map.of(), record.unknownLines()).encode().length;
  }
}
