package io.primacy.election.core.record;

import io.primacy.election.ElectionException;
import io.primacy.election.JobHistory;
import io.primacy.election.JobRun;
import io.primacy.election.JobRun.Result;
import io.primacy.election.Names;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The content of the record {@code jobs/ELECTION}: a line for each periodic job with its last run.
 *
 * <pre>
 * primacy/1
 * job name=reports.daily node=n1 token=7 at=1766383200000 result=succeeded took=950ms missed=0 settled=1766383200000
 * </pre>
 *
 * <p>The values {@code schedule}, {@code next} and {@code interrupted} are optional. Earlier
 * releases ignore them, and drop them when they rewrite the line.
 *
 * @param lines each job's line by job name, exactly as it was read, so that values from a newer
 *     release stay until the next run
 * @param runs the decoded last run of each job
 * @param unknownLines lines from a newer release
 * @param damage why the record cannot be used; empty if it can
 */
public record JobsRecord(
    Map<String, Line> lines,
    Map<String, JobRun> runs,
    List<Line> unknownLines,
    Optional<String> damage) {

  /**
   * The format for nodes, which never rejects a record. Damage is reported in {@link #damage},
   * because it affects only the jobs and not the election.
   */
  public static final RecordFormat<JobsRecord> FORMAT =
      new RecordFormat<>(JobsRecord::encode, JobsRecord::decode, record -> false);

  /** The format for operator commands, which rejects a damaged record as other formats do. */
  public static final RecordFormat<JobsRecord> STRICT_FORMAT =
      new RecordFormat<>(JobsRecord::encode, JobsRecord::decodeStrictly, record -> false);

  public static final JobsRecord EMPTY =
      new JobsRecord(Map.of(), Map.of(), List.of(), Optional.empty());

  private static final String LINE_KEYWORD = "job";

  public JobsRecord {
    lines = Collections.unmodifiableMap(new TreeMap<>(lines));
    runs = Collections.unmodifiableMap(new TreeMap<>(runs));
    unknownLines = List.copyOf(unknownLines);
  }

  /**
   * Returns a copy with a new last run for a job.
   *
   * @param kept the jobs that are never evicted. If the record is full, the least recently run of
   *     the other jobs is removed
   */
  public JobsRecord withRun(String job, JobRun run, Set<String> kept) {
    Map<String, Line> newLines = new TreeMap<>(lines);
    Map<String, JobRun> newRuns = new TreeMap<>(runs);
    if (!runs.containsKey(job) && runs.size() >= JobHistory.MOST_JOBS) {
      runs.entrySet().stream()
          .filter(each -> !kept.contains(each.getKey()))
          .min(Comparator.comparingLong(each -> each.getValue().settledAt()))
          .map(Map.Entry::getKey)
          .ifPresent(oldest -> {
            newLines.remove(oldest);
            newRuns.remove(oldest);
          });
    }
    newLines.put(job, encodeRun(job, run));
    newRuns.put(job, run);
    return new JobsRecord(newLines, newRuns, unknownLines, Optional.empty());
  }

  private static Line encodeRun(String job, JobRun run) {
    Map<String, String> values = new LinkedHashMap<>();
    values.put("name", job);
    values.put("node", run.node());
    values.put("token", Long.toString(run.token()));
    values.put("at", Long.toString(run.startedAt()));
    values.put("result", RecordFormat.word(run.result()));
    values.put("took", run.tookMillis() + "ms");
    values.put("missed", Long.toString(run.missed()));
    values.put("settled", Long.toString(run.settledAt()));
    if (!run.schedule().isEmpty()) {
      values.put("schedule", run.schedule());
    }
    if (run.nextAt() > 0) {
      values.put("next", Long.toString(run.nextAt()));
    }
    if (run.interrupted()) {
      values.put("interrupted", "yes");
    }
    return new Line(LINE_KEYWORD, values);
  }

  /**
   * Returns the text to store.
   *
   * @throws ElectionException if a store would not accept the record
   */
  public byte[] encode() {
    Line.Writer text = new Line.Writer();
    lines.values().forEach(line -> text.line(line.word()).putAll(line.values()));
    unknownLines.forEach(line -> text.line(line.word()).putAll(line.values()));
    byte[] bytes = text.toBytes();
    if (bytes.length > StoredRecord.MAX_BYTES) {
      throw new ElectionException(
          "The record of the jobs would have "
              + bytes.length
              + " bytes; a store accepts at most "
              + StoredRecord.MAX_BYTES
              + ".");
    }
    return bytes;
  }

  private static JobsRecord decodeStrictly(byte[] bytes) throws UnreadableRecordException {
    JobsRecord record = decode(bytes);
    if (record.damage.isPresent()) {
      throw new UnreadableRecordException(record.damage.get());
    }
    return record;
  }

  static JobsRecord decode(byte[] bytes) {
    Map<String, Line> lines = new TreeMap<>();
    Map<String, JobRun> runs = new TreeMap<>();
    List<Line> unknownLines = new ArrayList<>();
    try {
      for (Line line : Line.decode(bytes)) {
        if (!line.word().equals(LINE_KEYWORD)) {
          unknownLines.add(line);
          continue;
        }
        LineReader values = new LineReader(line);
        String name = values.requiredName("name");
        if (lines.put(name, line) != null) {
          throw new UnreadableRecordException("it has two lines '" + LINE_KEYWORD + "' of " + name);
        }
        runs.put(name, decodeRun(values));
      }
      return new JobsRecord(lines, runs, unknownLines, Optional.empty());
    } catch (UnreadableRecordException e) {
      return new JobsRecord(
          Map.of(), Map.of(), List.of(), Optional.of(String.valueOf(e.getMessage())));
    }
  }

  private static JobRun decodeRun(LineReader line) throws UnreadableRecordException {
    return new JobRun(
        line.requiredName("node"),
        line.count("token"),
        line.count("at"),
        decodeResult(line.get("result")),
        line.millis("took", 0, Line.MAX_COUNT),
        line.count("missed"),
        line.count("settled"),
        line.has("schedule") ? line.get("schedule") : "",
        line.has("next") ? line.count("next") : 0,
        line.has("interrupted") && line.flag("interrupted", "yes", "no"));
  }

  private static Result decodeResult(String word) {
    for (Result result : Result.values()) {
      if (RecordFormat.word(result).equals(word)) {
        return result;
      }
    }
    return Result.OTHER;
  }

  /** Checks the names and the number of an application's jobs. */
  public static Set<String> requireValid(Set<String> names) {
    names.forEach(name -> Names.requireValid("job", name));
    if (names.size() > JobHistory.MOST_JOBS) {
      throw new IllegalArgumentException(
          names.size()
              + " jobs: the store keeps the last runs of at most "
              + JobHistory.MOST_JOBS
              + " for each election.");
    }
    return Set.copyOf(names);
  }
}
