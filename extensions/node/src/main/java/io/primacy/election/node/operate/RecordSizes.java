package io.primacy.election.node.operate;

import io.primacy.election.ElectionException;
import io.primacy.election.ElectionView;
import io.primacy.election.internal.stores.RecordKinds;
import io.primacy.election.internal.text.Plural;
import io.primacy.election.node.console.CommandException;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The check of {@code doctor} that warns before the record of an election is full. */
final class RecordSizes {

  /** Nodes reserve the last 4 KiB of a record for the next leader. */
  private static final int USABLE_BYTES = StoredRecord.MAX_BYTES - 4 * 1024;

  private static final int WARN_FROM_PERCENT = 80;

  private RecordSizes() {}

  /**
   * Returns a finding for each election whose record is nearly full. Reads the raw records, because
   * a view has neither the size nor the lines that newer releases have written.
   */
  static List<Finding> check(NamespaceConnection operator, List<ElectionView> views) {
    List<Finding> findings = new ArrayList<>();
    ElectionBackend store = operator.backends().store();
    try {
      for (ElectionView view : views) {
        RecordKey key = new RecordKey(RecordKinds.ELECTIONS, view.election());
        operator
            .await("read " + key, store.read(key).exceptionally(RecordSizes::rethrow))
            .flatMap(
                found -> checkSize(view.election(), found.value().length, view.candidates().size()))
            .ifPresent(findings::add);
      }
    } catch (CommandException e) {
      findings.add(new Finding(Verdict.NOTE, "size of records", "not checked: " + e.getMessage()));
    }
    return findings;
  }

  private static Optional<StoredRecord> rethrow(Throwable cause) {
    throw new ElectionException(String.valueOf(cause.getMessage()), cause);
  }

  static Optional<Finding> checkSize(String election, int bytes, int candidates) {
    int percent = bytes * 100 / USABLE_BYTES;
    if (percent < WARN_FROM_PERCENT) {
      return Optional.empty();
    }
    boolean hasRoomForAnother = bytes + bytes / Math.max(1, candidates) <= USABLE_BYTES;
    return Optional.of(
        new Finding(
            hasRoomForAnother ? Verdict.NOTE : Verdict.BAD,
            "size of election " + election,
            "its record is "
                + percent
                + " % full, with "
                + Plural.of(candidates, "candidate")
                + ". Further nodes cannot join a full record. Run fewer candidates, or"
                + " publish fewer attributes."));
  }
}
