package io.primacy.voters;

import static io.primacy.testing.Await.await;

import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.tck.internal.wire.FreePorts;
import io.primacy.testing.LogCapture;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.logging.Level;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Voters in this process, and calls of their records.
 *
 * @param <B> the backend of a voter
 */
public abstract class LocalVoters<B extends ElectionBackend> implements AutoCloseable {

  /** Above what a busy machine needs. */
  private final Path directory;

  private final Map<String, Integer> ports = new LinkedHashMap<>();
  private final Map<String, B> open = new HashMap<>();
  private final Map<String, String> more = new HashMap<>();

  /** Starts no voter yet. */
  protected LocalVoters(int portsEach, List<String> ids) throws IOException {
    this.directory = Files.createTempDirectory("voters");
    List<Integer> free = FreePorts.inRows(ids.size(), portsEach);
    for (int i = 0; i < ids.size(); i++) {
      ports.put(ids.get(i), free.get(i));
    }
  }

  /** Opens a voter. */
  protected abstract B openVoter(String id);

  /** The Raft leader, if all open voters agree on it. */
  protected abstract Optional<String> leader();

  /** The states of the voters, for a message. */
  protected abstract String states();

  /** Gives one more setting to all voters that are opened from now on. */
  protected void addSetting(String setting, String value) {
    more.put(setting, value);
  }

  public final List<String> ids() {
    return List.copyOf(ports.keySet());
  }

  public final int port(String id) {
    return ports.getOrDefault(id, 0);
  }

  /** As in the setting {@code members}. */
  public final String members() {
    return ports.entrySet().stream()
        .map(member -> member.getKey() + "=127.0.0.1:" + member.getValue())
        .collect(Collectors.joining(","));
  }

  public final Path directory(String id) {
    return directory.resolve(id);
  }

  /**
   * The settings of a voter.
   *
   * @param directory the name of the setting for its directory
   */
  protected final Map<String, String> settings(String id, String directory) {
    Map<String, String> settings = new HashMap<>(more);
    settings.put("members", members());
    settings.put(directory, directory(id).toString());
    return settings;
  }

  public final void startAll() {
    ids().forEach(this::start);
  }

  public final B start(String id) {
    return started(id, openVoter(id));
  }

  protected final B started(String id, B backend) {
    open.put(id, backend);
    return backend;
  }

  public final void stop(String id) {
    B backend = open.remove(id);
    if (backend != null) {
      backend.close();
    }
  }

  public final boolean isStarted(String id) {
    return open.containsKey(id);
  }

  public final B voter(String id) {
    return Optional.ofNullable(open.get(id)).orElseThrow();
  }

  protected final Map<String, B> started() {
    return Map.copyOf(open);
  }

  /** The Raft leader, once all voters that are open agree on one. */
  public final String awaitLeader() {
    try {
      return await().until(this::leader, Optional::isPresent).orElseThrow();
    } catch (ConditionTimeoutException e) {
      throw new AssertionError("The voters have no leader: " + states(), e);
    }
  }

  @Override
  public void close() {
    List<Thread> closing = new ArrayList<>();
    for (B backend : open.values()) {
      Thread thread = new Thread(backend::close);
      thread.start();
      closing.add(thread);
    }
    for (Thread thread : closing) {
      try {
        thread.join();
      } catch (InterruptedException e) {
        throw new AssertionError(e);
      }
    }
    open.clear();
    delete(directory);
  }

  // ---- Calls of a backend

  public static RecordKey key(String name) {
    return new RecordKey("tests", name);
  }

  public static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  public static WriteOutcome write(
      ElectionBackend backend, String name, long expected, String value) {
    return backend.write(key(name), expected, bytes(value)).toCompletableFuture().join();
  }

  /**
   * Repeats a write until its outcome is known. Any write may end as {@code Unknown}, and the first
   * one after a start, a new connection or a change of the voters often does. Repeating it is safe:
   * at most one attempt finds the expected version, and the conflict of a later one reads back what
   * that attempt has stored.
   *
   * @return {@code Committed} if an attempt took effect, otherwise {@code Conflict}
   */
  public static WriteOutcome writeUntilKnown(
      ElectionBackend backend, String name, long expected, String value) {
    return writeUntilKnown(backend, key(name), expected, value);
  }

  /**
   * Like {@link #writeUntilKnown(ElectionBackend, String, long, String)}, but for a record with any
   * key.
   */
  public static WriteOutcome writeUntilKnown(
      ElectionBackend backend, RecordKey key, long expected, String value) {
    Deque<WriteOutcome> outcomes = new ArrayDeque<>();
    await("a known outcome of a write to " + key)
        .until(
            () -> {
              outcomes.add(backend.write(key, expected, bytes(value)).toCompletableFuture().join());
              return outcomes.getLast();
            },
            outcome -> !(outcome instanceof WriteOutcome.Unknown));
    if (outcomes.size() > 1 && outcomes.getLast() instanceof WriteOutcome.Conflict conflict) {
      return conflict
          .current()
          .filter(found -> Arrays.equals(found.value(), bytes(value)))
          .<WriteOutcome>map(own -> new WriteOutcome.Committed(own.version()))
          .orElse(conflict);
    }
    return outcomes.getLast();
  }

  /** Returns the version of a write that must take effect; see {@link #writeUntilKnown}. */
  public static long commit(ElectionBackend backend, String name, long expected, String value) {
    return version(writeUntilKnown(backend, name, expected, value));
  }

  /** Only for tests and measurements whose subject is the first attempt. */
  public static long commitAtOnce(
      ElectionBackend backend, String name, long expected, String value) {
    return version(write(backend, name, expected, value));
  }

  private static long version(WriteOutcome outcome) {
    if (outcome instanceof WriteOutcome.Committed committed) {
      return committed.version();
    }
    throw new AssertionError("Expected: committed, found: " + outcome);
  }

  public static Optional<StoredRecord> read(ElectionBackend backend, String name) {
    return backend.read(key(name)).toCompletableFuture().join();
  }

  /** Repeats a read until there is an answer with a record. */
  public static StoredRecord readAtLast(ElectionBackend backend, String name) {
    return await(name + " is read")
        .ignoreExceptionsInstanceOf(CompletionException.class)
        .until(() -> read(backend, name), Optional::isPresent)
        .orElseThrow();
  }

  // ---- For all tests

  /** Records what the store and its audit log report. */
  public static LogCapture captureLog() {
    return LogCapture.of(Level.INFO, "io.primacy.election", "primacy.audit");
  }

  /** Copies a directory with everything in it. */
  public static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
  }

  public static void delete(@Nullable Path directory) {
    if (directory == null) {
      return;
    }
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
