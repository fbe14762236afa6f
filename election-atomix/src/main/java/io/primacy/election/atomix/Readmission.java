package io.primacy.election.atomix;

import io.atomix.cluster.MemberId;
import io.atomix.protocols.raft.impl.RaftContext;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.spi.ReconnectPause;
import io.primacy.election.spi.embedded.DataDirectory;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * Lets a voter with an empty directory take part again. Such a voter is new, or has lost the
 * entries that it acknowledged and its votes; it cannot know which. Therefore it asks every other
 * voter for its term and its last entry. It votes when it has all these entries, and only in later
 * terms. A voter that still has its data directory does not ask.
 *
 * <p>Its process does not use the store until then, although the other voters could serve it
 * earlier, because operators stop the next voter as soon as this one appears to work.
 */
final class Readmission {

  private static final Logger LOG = System.getLogger(Readmission.class.getName());
  static final String SUBJECT = "primacy-how-far";
  private static final Duration CATCH_UP_POLL = Duration.ofMillis(25);

  private final Network network;
  private final TermFile file;
  private final VoteGuard voteGuard;
  private final EventLoop loop;

  private final CompletableFuture<Void> usable = new CompletableFuture<>();

  // Only the loop changes the next four fields.
  private final Map<MemberId, LogPosition> answers = new ConcurrentHashMap<>();
  private final Map<MemberId, CompletableFuture<?>> lastQueries = new HashMap<>();
  private final ReconnectPause backoff = new ReconnectPause(Duration.ofMillis(100));
  private int earlyQueriesLeft; // How many more times queryEarly may skip the current backoff.

  private volatile boolean awaitingPositions;
  private volatile boolean closed;
  // The log index that this voter must reach before it votes; 0 once it has caught up.
  private volatile long requiredIndex;
  private long storedTerm; // Guarded by this. The highest stored term.

  /** The term and the last entry of a voter. */
  record LogPosition(long term, long index) {

    static LogPosition parse(String text) {
      String[] parts = text.strip().split(" ", -1);
      return new LogPosition(Long.parseLong(parts[0]), Long.parseLong(parts[1]));
    }

    LogPosition max(LogPosition other) {
      return new LogPosition(Math.max(term, other.term), Math.max(index, other.index));
    }

    @Override
    public String toString() {
      return term + " " + index;
    }
  }

  Readmission(Network network, TermFile file, VoteGuard voteGuard, EventLoop loop) {
    this.network = network;
    this.file = file;
    this.voteGuard = voteGuard;
    this.loop = loop;
  }

  /** Starts to answer the other voters. Runs {@code takePart} when this voter may take part. */
  void begin(RaftContext raft, Runnable takePart) {
    Runnable admit =
        () -> {
          // Set the term before any request arrives, so that this voter cannot give a deposed
          // leader a majority.
          raft.getThreadContext().execute(() -> raft.setTerm(storedTerm()));
          takePart.run();
          awaitEntries(raft);
        };
    network
        .messenger()
        .subscribe(
            SUBJECT,
            bytes -> bytes,
            question -> {
              loop.execute(() -> queryEarly(admit));
              return localPosition(raft);
            },
            Readmission::bytes);
    // An earlier release deletes the file after catching up. An empty file marks a new directory.
    String storedPosition = file.read().orElse("0 0");
    if (storedPosition.isEmpty()) {
      awaitingPositions = true;
      loop.execute(() -> queryPeriodically(admit));
    } else {
      requireCatchUp(LogPosition.parse(storedPosition).max(new LogPosition(raft.getTerm(), 0)));
      admit.run();
    }
  }

  /** Completes when the process of this voter may use the store. */
  CompletionStage<Void> usable() {
    return usable;
  }

  /**
   * Stores a term before this voter uses it. After a restart, the voter votes only in later terms
   * and follows no leader of an earlier one.
   */
  synchronized void storeTerm(long term) throws IOException {
    if (term > storedTerm) {
      file.write(new LogPosition(term, requiredIndex).toString());
      storedTerm = term;
    }
  }

  private synchronized long storedTerm() {
    return storedTerm;
  }

  /** Returns whether this voter still waits for other voters' log positions, and so is inactive. */
  boolean isAwaitingPositions() {
    return awaitingPositions;
  }

  /** Returns whether this voter has all entries that it may have acknowledged. */
  boolean mayVote(RaftContext raft) {
    if (awaitingPositions) {
      return false;
    }
    if (requiredIndex > 0 && raft.getLogWriter().getLastIndex() >= requiredIndex) {
      // The entries must be on disk before the term file says that this voter has caught up.
      raft.getLogWriter().flush();
      markCaughtUp();
    }
    return requiredIndex == 0;
  }

  private synchronized void markCaughtUp() {
    try {
      file.write(new LogPosition(storedTerm, 0).toString());
      requiredIndex = 0;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Describes why this voter does not vote yet, as a sentence; empty if it may vote. */
  String notVotingReason() {
    if (awaitingPositions) {
      return "this voter's directory is new, so it waits until each of the others reports its last"
          + " log entry; missing: "
          + missing();
    }
    return requiredIndex > 0 ? VoterSurvey.Report.REFILLING : "";
  }

  void close() {
    closed = true;
    network.messenger().unsubscribe(SUBJECT);
  }

  private List<MemberId> missing() {
    Set<MemberId> answered = Map.copyOf(answers).keySet();
    return network.membership().otherVoters().stream()
        .filter(id -> !answered.contains(id))
        .toList();
  }

  private void queryPeriodically(Runnable admit) {
    if (closed || !awaitingPositions) {
      return;
    }
    Duration delay = backoff.begin(System.nanoTime(), false); // A new voter has no lease.
    loop.schedule(delay, () -> queryPeriodically(admit));
    int others = network.membership().otherVoters().size();
    earlyQueriesLeft = others;
    // If the voters that answered are a majority (three of five), the store works without this one.
    if (answers.size() > (others + 1) / 2 && usable.complete(null)) {
      LOG.log(
          Level.WARNING, "This process uses the store, but does not vote: " + notVotingReason());
    }
    missing().forEach(other -> lastQueries.put(other, queryPosition(other, admit)));
    admitIfAllAnswered(admit);
  }

  /*
   * A query from another voter means that it has just started, so there is no need to wait out the
   * backoff. A pending query must end first, or two new voters would use up their early queries on
   * each other.
   */
  private void queryEarly(Runnable admit) {
    if (awaitingPositions && earlyQueriesLeft > 0) {
      earlyQueriesLeft--;
      lastQueries.replaceAll(
          (other, last) -> last.thenCompose(ended -> queryPosition(other, admit)));
    }
  }

  /*
   * Requests a voter's log position. Completes normally and on the loop, with or without an answer.
   */
  private CompletableFuture<?> queryPosition(MemberId other, Runnable admit) {
    if (closed || answers.containsKey(other)) {
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<Void> ended = new CompletableFuture<>();
    network
        .ask(other, SUBJECT, new byte[0])
        .thenApply(bytes -> LogPosition.parse(new String(bytes, StandardCharsets.UTF_8)))
        .whenComplete(
            (position, error) ->
                loop.execute(
                    () -> {
                      if (error == null) {
                        answers.put(other, position);
                        admitIfAllAnswered(admit);
                      }
                      ended.complete(null);
                    }));
    return ended;
  }

  private void admitIfAllAnswered(Runnable admit) {
    if (!closed && awaitingPositions && missing().isEmpty()) {
      requireCatchUp(answers.values().stream().reduce(new LogPosition(0, 0), LogPosition::max));
      awaitingPositions = false;
      admit.run();
    }
  }

  /* Polls until the log has caught up. Checks on the Raft thread, which writes the log. */
  private void awaitEntries(RaftContext raft) {
    if (requiredIndex == 0) {
      usable.complete(null);
    } else if (!closed) {
      CompletableFuture.supplyAsync(() -> mayVote(raft), raft.getThreadContext())
          .whenComplete((may, error) -> loop.schedule(CATCH_UP_POLL, () -> awaitEntries(raft)));
    }
  }

  private synchronized void requireCatchUp(LogPosition position) {
    voteGuard.forbidTermsUpTo(position.term());
    requiredIndex = position.index();
    try {
      file.write(position.toString());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    storedTerm = position.term();
    if (requiredIndex > 0) {
      LOG.log(
          Level.WARNING,
          "This voter''s directory was empty while the others had records; it votes when it has"
              + " caught up with entry {0}",
          Long.toString(requiredIndex));
    }
  }

  private static CompletableFuture<LogPosition> localPosition(RaftContext raft) {
    return CompletableFuture.supplyAsync(
        () -> new LogPosition(raft.getTerm(), raft.getLogWriter().getLastIndex()),
        raft.getThreadContext());
  }

  private static byte[] bytes(LogPosition position) {
    return position.toString().getBytes(StandardCharsets.UTF_8);
  }

  /**
   * The file {@code arrival} in a voter's directory: the highest term that this voter has used, and
   * the log index that it must reach before it votes.
   */
  static final class TermFile {

    static final String NAME = "arrival";

    private static final int SIZE = 80;
    private static final String CHECKSUM = " crc32c=";
    private static final Pattern LEGACY_FORMAT = Pattern.compile("(\\d+ \\d+)?");

    private final Path directory;

    TermFile(Path directory) {
      this.directory = directory;
    }

    /**
     * Returns the term and the index, as text. An empty string means that the directory is new and
     * they are not known yet. An empty Optional means that an earlier release was the last to use
     * this directory.
     *
     * @throws BackendException if the file is damaged
     */
    Optional<String> read() {
      Path file = directory.resolve(NAME);
      try {
        if (!Files.exists(file)) {
          return Optional.empty();
        }
        String text = new String(DataDirectory.read(file), StandardCharsets.ISO_8859_1);
        int end = text.indexOf(CHECKSUM);
        String content = end < 0 ? text : text.substring(0, end);
        boolean isOfEarlierVersion = end < 0 && LEGACY_FORMAT.matcher(text).matches();
        if (!isOfEarlierVersion && !text.stripTrailing().equals(content + checksum(content))) {
          throw new BackendException(
              "The file "
                  + file
                  + " has a wrong checksum, so this voter does not know in which terms it has voted and"
                  + " must not vote. Nothing was changed. While all other voters run, move the"
                  + " directory away and start this voter with an empty one; see docs/stores/atomix.md.");
        }
        return Optional.of(content);
      } catch (IOException e) {
        throw new BackendException("The file " + file + " cannot be read: " + e, e);
      }
    }

    /** Returns the highest term that this voter has used; empty if only Atomix has stored it. */
    Optional<Long> term() {
      // Only files with a checksum have this size.
      return read()
          .filter(content -> directory.resolve(NAME).toFile().length() == SIZE)
          .map(content -> Long.parseLong(content.substring(0, content.indexOf(' '))));
    }

    /*
     * Earlier releases read the first two numbers, and delete the file once they have caught up.
     * The file is overwritten in place, because an election waits for this write; that is safe
     * because it is smaller than a disk sector.
     */
    void write(String content) throws IOException {
      String text = String.format(Locale.ROOT, "%-" + SIZE + "s", content + checksum(content));
      byte[] bytes = text.getBytes(StandardCharsets.ISO_8859_1);
      if (directory.resolve(NAME).toFile().length() != SIZE) {
        DataDirectory.replace(directory, NAME, bytes);
        return;
      }
      try (RandomAccessFile out = openSynced()) {
        out.write(bytes);
      }
    }

    /** Opens the file so that each write is synced. */
    RandomAccessFile openSynced() throws IOException {
      return new RandomAccessFile(directory.resolve(NAME).toFile(), "rwd");
    }

    private static String checksum(String text) {
      CRC32C crc = new CRC32C();
      crc.update(text.getBytes(StandardCharsets.UTF_8));
      return CHECKSUM + Long.toHexString(crc.getValue());
    }
  }
}
