package io.primacy.election.tck.internal.rules.store;

import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.tck.internal.cluster.CallLog;
import io.primacy.election.tck.internal.cluster.Client;
import io.primacy.election.tck.internal.cluster.TckCluster;
import io.primacy.election.tck.internal.rules.Rule;
import io.primacy.election.tck.internal.timing.LateError;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Tests the KEY rules of {@code docs/vendors/spec.md}: keys, namespaces and values are stored
 * unchanged.
 */
public class KeyRules {

  private static final RecordKey KEY = new RecordKey("tck", "key");

  /** Distinct keys that some stores or encodings would confuse. */
  private static final List<RecordKey> SIMILAR_KEYS =
      List.of(
          new RecordKey("tck", "key"),
          new RecordKey("tck", "KEY"),
          new RecordKey("TCK", "key"),
          new RecordKey("tck", "key.1"),
          new RecordKey("tck", "key-1"),
          new RecordKey("tck", "key_1"),
          new RecordKey("tck.key", "1"),
          new RecordKey("tck-key", "1"),
          new RecordKey("tck_key", "1"),
          new RecordKey("tck", "tck"),
          new RecordKey("key", "tck"));

  /**
   * Valid names that are illegal or ambiguous as messaging subjects, host names, files or numbers.
   */
  private static final List<String> AWKWARD_NAMES =
      List.of(
          "a",
          "a.",
          "a..",
          "a-",
          "a_",
          "a.b",
          "a..b",
          "a--b",
          "a__b",
          "a.-_b",
          "0",
          "00",
          "null",
          "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz");

  /**
   * Names that a user can give to a node, an election or a shard, and that resemble what stores
   * keep beside the records. Kinds are not tried, because users do not choose them.
   */
  private static final List<String> INTERNAL_LOOKING_NAMES =
      List.of(
          "authors.0",
          "authors.elections",
          "cluster-id",
          "listing.of.records",
          "storage.usage",
          "voters.report",
          "primacy",
          "sessions",
          "zookeeper");

  private static final int MAX_NAME_LENGTH = 120;

  @Rule("KEY-1")
  final void differentKeysAreDifferentRecords(TckCluster cluster) {
    Client a = cluster.client("a");

    SIMILAR_KEYS.forEach(key -> a.commit(key, 0, key.toString()));

    SIMILAR_KEYS.forEach(key -> a.requireStored(key, key.toString()));
  }

  @Rule("KEY-2")
  final void differentNamespacesAreDifferentRecords(TckCluster cluster) {
    List<String> namespaces =
        List.of(
            cluster.namespace("tck"),
            cluster.namespace("tck").replace("-tck", ".tck"),
            cluster.namespace("TCK"),
            cluster.namespace("tck-tck"));
    List<Client> clients =
        namespaces.stream().map(name -> cluster.client("a", name, cluster.lease())).toList();

    for (int i = 0; i < clients.size(); i++) {
      Client.requireMissing(
          clients.get(i).read(KEY), "A read in the empty namespace " + namespaces.get(i));
      clients.get(i).commit(KEY, 0, namespaces.get(i));
    }

    for (int i = 0; i < clients.size(); i++) {
      clients.get(i).requireStored(KEY, namespaces.get(i));
    }
  }

  @Rule("KEY-3")
  final void allBytesAreStoredUnchanged(TckCluster cluster) {
    Client a = cluster.client("a");
    byte[] all = new byte[256];
    for (int i = 0; i < all.length; i++) {
      all[i] = (byte) i;
    }

    requireUnchanged(cluster, a, new RecordKey("tck", "empty"), new byte[0]);
    requireUnchanged(cluster, a, new RecordKey("tck", "all"), all);
    byte[] text = Client.bytes("Wähler 選挙 \uD83D\uDDF3");
    requireUnchanged(cluster, a, new RecordKey("tck", "utf-8"), text);
  }

  @Rule("KEY-4")
  final void theLargestValueIsStoredCompletely(TckCluster cluster) {
    Client a = cluster.client("a");
    byte[] largest = new byte[StoredRecord.MAX_BYTES];
    for (int i = 0; i < largest.length; i++) {
      // The pattern does not repeat every 256 bytes, so misplaced blocks are detected.
      largest[i] = (byte) (i * 31 + i / 251);
    }

    requireUnchanged(cluster, a, KEY, largest);
  }

  @Rule("KEY-5")
  final void everyValidNameCanBeUsed(TckCluster cluster) {
    List<RecordKey> keys = new ArrayList<>();
    for (String name : AWKWARD_NAMES) {
      keys.add(new RecordKey("tck", name));
      keys.add(new RecordKey(name, "tck"));
    }
    INTERNAL_LOOKING_NAMES.forEach(name -> keys.add(new RecordKey("tck", name)));
    requireUsable(cluster, cluster.namespace(), keys);

    // Escaping makes a name longer, so a store might truncate it. These kinds, names and namespaces
    // have the maximum length, and differ only in their last character.
    String first = maxLengthName("X", "1");
    String second = maxLengthName("X", "2");
    List<RecordKey> maxLengthKeys =
        List.of(
            new RecordKey(first, first),
            new RecordKey(first, second),
            new RecordKey(second, first));
    for (String end : List.of(".", "-")) {
      requireUsable(cluster, maxLengthName("0" + cluster.namespace(), end), maxLengthKeys);
    }
  }

  private static String maxLengthName(String start, String end) {
    return (start + "X.._".repeat(MAX_NAME_LENGTH)).substring(0, MAX_NAME_LENGTH - 1) + end;
  }

  private static void requireUsable(TckCluster cluster, String namespace, List<RecordKey> keys) {
    cluster.calls().add("a uses the namespace " + namespace);
    Client a = cluster.client("a", namespace, cluster.lease());
    List<Client.Watch> watches = keys.stream().map(a::watch).toList();
    cluster.settle();
    List<Integer> hintsBefore = watches.stream().map(Client.Watch::count).toList();

    List<Long> versions = keys.stream().map(key -> a.commit(key, 0, key.toString())).toList();

    for (int i = 0; i < keys.size(); i++) {
      RecordKey key = keys.get(i);
      a.requireStored(key, key.toString());
      a.awaitVersion(key, versions.get(i));
      watches.get(i).await(cluster, hintsBefore.get(i), versions.get(i), "the creation of " + key);
    }
  }

  private static void requireUnchanged(
      TckCluster cluster, Client client, RecordKey key, byte[] value) {
    WriteOutcome outcome =
        cluster.awaitResult("a write to " + key, client.sendWrite(key, 0, value.clone()));
    if (!(outcome instanceof WriteOutcome.Committed committed)) {
      throw LateError.forOutcome(
          outcome,
          "Created %s with %d bytes. Expected Committed, but the store returned %s"
              .formatted(key, value.length, CallLog.describe(outcome)));
    }
    client.awaitVersion(key, committed.version());
    Optional<StoredRecord> found = client.read(key);
    int mismatchIndex = found.map(record -> Arrays.mismatch(value, record.value())).orElse(0);
    if (found.isEmpty() || mismatchIndex >= 0) {
      throw new AssertionError(
          "Wrote %d bytes to %s. Expected that a read returns them unchanged, but after %d bytes the value differs: found %s"
              .formatted(value.length, key, mismatchIndex, CallLog.describe(found)));
    }
  }
}
