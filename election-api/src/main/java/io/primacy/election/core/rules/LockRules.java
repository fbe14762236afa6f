package io.primacy.election.core.rules;

import io.primacy.election.core.record.ElectionRecord.Holder;
import io.primacy.election.core.record.LockRecord;
import io.primacy.election.core.record.LockRecord.Claim;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides what one bucket of a set of locks should contain, and where each request of this node
 * stands in it. A pure function.
 *
 * @param version of the record; 0 if it is absent, or has not been seen yet
 * @param gone the sessions that are proven to have ended
 */
public record LockRules(
    LockSafety safety, LockRecord record, long version, Claimant me, Set<Holder> gone) {

  /** The room for claims. The rest of a record is enough for the lines about lost generations. */
  public static final int CLAIM_BYTES = 52 * 1024;

  static final int MOST_LOST = 64;

  /**
   * This node, as its claims name it.
   *
   * @param mayClaim false while it may only remove claims, see {@link LockSafety#isUsable}
   */
  public record Claimant(Holder holder, long generation, boolean mayClaim) {}

  /**
   * The keys that one attempt of a request wants in one bucket.
   *
   * @param requestedAt on the wall clock, for people
   */
  public record Wish(long request, List<String> keys, String owner, long requestedAt) {

    public List<Claim> claims(Holder holder, long generation, long token) {
      return keys.stream()
          .map(
              key ->
                  new Claim(key, holder, generation, request, token, requestedAt, owner, Map.of()))
          .toList();
    }
  }

  /** Where a request stands in a bucket. */
  public sealed interface Place {

    /** It has the first claim of each of its keys. */
    record First(long token) implements Place {}

    /** It has claims, behind those of these sessions. */
    record Behind(Set<Holder> holders) implements Place {}

    /** Its wait is over, so it does not queue behind the claims of these sessions. */
    record Blocked(Set<Holder> holders) implements Place {}

    /** An earlier request of this node wants one of its keys. */
    record BehindOwn() implements Place {}

    /** Its claims do not fit into the record, or those of an earlier request do not. */
    record NoRoom() implements Place {}

    /** Its claims are still to be written. */
    record Unwritten() implements Place {}
  }

  /**
   * The result.
   *
   * @param next what the record should contain
   * @param places in the present record, by the number of the request
   */
  public record Decision(LockRecord next, Map<Long, Place> places) {

    /** How many sessions must leave before any waiter of this node can advance; 0 if none waits. */
    public int sessionsAhead() {
      return places.values().stream()
          .filter(place -> place instanceof Place.Behind || place instanceof Place.NoRoom)
          .mapToInt(place -> place instanceof Place.Behind behind ? behind.holders().size() : 1)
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
   * @param wishes of this node, the oldest first
   * @param timedOut the requests whose wait is over
   */
  public Decision decide(Collection<Wish> wishes, Set<Long> timedOut) {
    Set<Long> wanted = new HashSet<>();
    wishes.forEach(wish -> wanted.add(wish.request()));
    List<Claim> claims = new ArrayList<>();
    Map<String, Long> lost = new LinkedHashMap<>(record.lost());
    for (Claim claim : record.claims()) {
      boolean own = isOwn(claim);
      if (own ? wanted.contains(claim.request()) : !gone.contains(claim.holder())) {
        claims.add(claim);
      } else if (safety.isLost(own, claim.generation(), me.generation())) {
        addLost(lost, claim);
      }
    }
    Map<Long, Place> places = placesOf(record.claims());
    places.keySet().retainAll(wanted);
    if (!timedOut.isEmpty()) {
      Map<Long, Place> remaining = placesOf(claims);
      claims.removeIf(
          claim ->
              isOwn(claim)
                  && timedOut.contains(claim.request())
                  && remaining.get(claim.request()) instanceof Place.Behind);
    }
    append(wishes, timedOut, claims, places);
    // A missing record is first created empty, to learn a version above all earlier tokens.
    return new Decision(
        version == 0 ? LockRecord.EMPTY : new LockRecord(claims, lost, record.others()), places);
  }

  private boolean isOwn(Claim claim) {
    return claim.holder().equals(me.holder());
  }

  private static void addLost(Map<String, Long> lost, Claim claim) {
    String node = claim.holder().node();
    Long before = lost.remove(node);
    lost.put(node, before == null ? claim.generation() : Math.max(before, claim.generation()));
    while (lost.size() > MOST_LOST) {
      lost.remove(lost.keySet().iterator().next());
    }
  }

  /** The places of this node's requests that have some of these claims. */
  private Map<Long, Place> placesOf(List<Claim> claims) {
    Map<String, List<Holder>> queues = new HashMap<>();
    Map<Long, Set<Holder>> ahead = new HashMap<>();
    Map<Long, Place> places = new HashMap<>();
    for (Claim claim : claims) {
      List<Holder> queue = queues.computeIfAbsent(claim.key(), key -> new ArrayList<>(1));
      if (isOwn(claim)) {
        Set<Holder> holders = ahead.computeIfAbsent(claim.request(), request -> new HashSet<>());
        holders.addAll(queue);
        places.put(
            claim.request(),
            holders.isEmpty() ? new Place.First(claim.token()) : new Place.Behind(holders));
      }
      queue.add(claim.holder());
    }
    return places;
  }

  /** Appends the claims of the wishes without a place, and gives each of them one. */
  private void append(
      Collection<Wish> wishes, Set<Long> timedOut, List<Claim> claims, Map<Long, Place> places) {
    Set<String> taken = new HashSet<>();
    claims.stream().filter(this::isOwn).forEach(claim -> taken.add(claim.key()));
    int bytes = -1; // Counted only if there is something to append.
    for (Wish wish : wishes) {
      if (places.containsKey(wish.request())) {
        continue;
      }
      Set<Holder> blockers =
          timedOut.contains(wish.request()) ? claimantsOf(wish, claims) : Set.of();
      if (wish.keys().stream().anyMatch(taken::contains)) {
        places.put(wish.request(), new Place.BehindOwn());
      } else if (!blockers.isEmpty()) {
        places.put(wish.request(), new Place.Blocked(blockers));
        continue; // It is about to be refused, and must not keep later requests from its keys.
      } else if (!me.mayClaim()) {
        places.put(wish.request(), new Place.Unwritten());
      } else {
        List<Claim> more = wish.claims(me.holder(), me.generation(), version);
        bytes = bytes < 0 ? LockRecord.bytes(claims) + foreignBytes() : bytes;
        // Once it is full it stays so, or small requests could keep a large one out forever.
        bytes += bytes > CLAIM_BYTES ? 0 : LockRecord.bytes(more);
        if (bytes <= CLAIM_BYTES) {
          claims.addAll(more);
        }
        places.put(
            wish.request(), bytes <= CLAIM_BYTES ? new Place.Unwritten() : new Place.NoRoom());
      }
      taken.addAll(wish.keys());
    }
  }

  private static Set<Holder> claimantsOf(Wish wish, List<Claim> claims) {
    return claims.stream()
        .filter(claim -> wish.keys().contains(claim.key()))
        .map(Claim::holder)
        .collect(Collectors.toSet());
  }

  private int foreignBytes() {
    return record.others().isEmpty()
        ? 0
        : new LockRecord(List.of(), Map.of(), record.others()).encode().length;
  }
}
