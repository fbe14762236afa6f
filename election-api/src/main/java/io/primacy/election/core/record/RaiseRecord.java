package io.primacy.election.core.record;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The record versions from before the last <em>raise</em>, which lifts all versions above a floor
 * when a new database server takes over (see {@code RaiseRules}).
 *
 * <p>A process detects a lost write by finding a lower version than it remembers. A raise hides
 * that evidence, so the process also compares its versions with this record.
 *
 * @param server the server of the last raise
 * @param recoveries a number that changes with each recovery of the store
 * @param wallMillis the time of the last raise, on the clock of the server
 * @param gaps the versions skipped by each raise since the last recovery, the oldest first; never
 *     empty
 * @param versions the version of each record before the last raise, by path; as many as fit
 */
public record RaiseRecord(
    String server, long recoveries, long wallMillis, List<Gap> gaps, Map<String, Long> versions) {

  /**
   * The versions that a raise skipped: those above {@code highest}, up to and including {@code
   * floor}. A process that remembers such a version has seen a lost write.
   */
  public record Gap(long highest, long floor) {}

  private static final String RAISED = "raised";
  private static final String GAP = "gap";
  private static final String RECORD = "record";

  /** Returns the floor of the last raise. */
  public long floor() {
    return gaps.getLast().floor();
  }

  /** Encodes the record, omitting the last entries of {@code versions} if it would be too long. */
  public byte[] encode() {
    return RecordSize.encodeToFit(versions.size(), this::encode);
  }

  private byte[] encode(int maxVersions) {
    Line.Writer text =
        new Line.Writer()
            .line(RAISED)
            .put("server", server)
            .put("recoveries", recoveries)
            .put("at", wallMillis);
    gaps.forEach(gap -> text.line(GAP).put("highest", gap.highest).put("floor", gap.floor));
    versions.entrySet().stream()
        .limit(maxVersions)
        .forEach(
            each -> text.line(RECORD).put("path", each.getKey()).put("version", each.getValue()));
    return text.toBytes();
  }

  public static RaiseRecord decode(byte[] bytes) throws UnreadableRecordException {
    Optional<LineReader> header = Optional.empty();
    List<Gap> gaps = new ArrayList<>();
    Map<String, Long> versions = new LinkedHashMap<>();
    for (Line line : Line.decode(bytes)) {
      LineReader values = new LineReader(line);
      switch (line.word()) {
        case RAISED -> header = Optional.of(values);
        case GAP -> gaps.add(new Gap(values.count("highest"), values.count("floor")));
        case RECORD -> versions.put(values.get("path"), values.count("version"));
        default -> {} // From a newer release.
      }
    }
    if (header.isEmpty() || gaps.isEmpty()) {
      throw new UnreadableRecordException("it needs the lines '" + RAISED + "' and '" + GAP + "'");
    }
    LineReader values = header.get();
    return new RaiseRecord(
        values.get("server"), values.count("recoveries"), values.count("at"), gaps, versions);
  }
}
