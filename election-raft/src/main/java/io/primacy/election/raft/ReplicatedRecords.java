package io.primacy.election.raft;

import io.primacy.election.raft.Command.RequestId;
import io.primacy.election.raft.Command.WriteResult;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * The replicated state: the records by path, and the counter that provides all versions. The same
 * log always produces the same state. Thread-safe.
 */
final class ReplicatedRecords {

  /** Longer paths do not fit into a snapshot. Valid ones have less than 400 characters. */
  private static final int MAX_PATH_LENGTH = 1000;

  /** The limit of {@link DataOutput#writeUTF}, in bytes. */
  private static final int MAX_UTF_BYTES = 65_535;

  /**
   * The minimum size charged for a record, so that it can still grow when there is no room for new
   * records.
   */
  private static final int MIN_CHARGED_BYTES = 1024;

  private final int newestFormat;

  private Map<String, StoredRecord> records = new LinkedHashMap<>(); // Guarded by this.
  private RecentWrites recentWrites = new RecentWrites(); // Guarded by this.
  private Authors authors = new Authors(); // Guarded by this.
  private long size; // Guarded by this.
  private long counter; // Guarded by this.
  private long index; // Guarded by this.
  private int format = Formats.OLDEST; // Guarded by this.
  private volatile LogOrigin origin = LogOrigin.EMPTY;

  /**
   * Creates an empty state.
   *
   * @param newestFormat the newest {@linkplain Formats format} that this voter reads
   */
  ReplicatedRecords(int newestFormat) {
    this.newestFormat = newestFormat;
  }

  /**
   * A record, and the highest version at the time of reading.
   *
   * @param counter a replica that has reached this version never returns older data
   */
  record Reading(Optional<StoredRecord> record, long counter) {}

  /** Returns the index of the last applied log entry. */
  synchronized long index() {
    return index;
  }

  /**
   * Returns the cluster that the applied entries belong to. Never waits, even during a snapshot.
   */
  LogOrigin origin() {
    return origin;
  }

  private synchronized void publishOrigin() {
    origin =
        new LogOrigin(
            Optional.ofNullable(records.get(ClusterId.PATH))
                .flatMap(id -> ClusterId.decode(ByteBuffer.wrap(id.value()))),
            index);
  }

  /** Returns the newest format that this voter reads. */
  int newestFormat() {
    return newestFormat;
  }

  /**
   * Returns the newest format of any applied command. The next snapshot uses it too, because all
   * voters can read it, and an earlier format could lack a part of the state.
   */
  synchronized int format() {
    return format;
  }

  /** Notes the format of a command that is applied next. */
  synchronized void markFormatInUse(int next) {
    format = Math.max(format, next);
  }

  /** Returns the highest version so far. */
  synchronized long counter() {
    return counter;
  }

  /**
   * Returns the bytes that the records count against the storage limit, which is never less than
   * their real size.
   */
  synchronized long size() {
    return size;
  }

  /** Returns by how many bytes a write would change {@link #size}. */
  synchronized long growth(String path, byte[] value) {
    StoredRecord found = records.get(path);
    return size(path, value) - (found == null ? 0 : size(path, found.value()));
  }

  synchronized Reading read(String path) {
    if (Listing.isPagePath(path)) {
      return new Reading(Optional.of(Listing.page(path, records.keySet())), counter);
    }
    return new Reading(
        Authors.isVirtualPath(path)
            ? authors.read(path, counter)
            : Optional.ofNullable(records.get(path)),
        counter);
  }

  /** Applies the entry at an index of the log. */
  synchronized WriteResult apply(long logIndex, Command command) {
    index = logIndex;
    WriteResult result = execute(command);
    publishOrigin();
    return result;
  }

  private synchronized WriteResult execute(Command command) {
    if (command.kind() == Command.Kind.BARRIER) {
      return new WriteResult(command.id(), "", 0, Optional.empty(), counter);
    }
    OptionalLong known = recentWrites.find(command.id());
    if (known.isPresent()) {
      return toResult(command.id(), command.path(), known.getAsLong());
    }
    StoredRecord found = records.get(command.path());
    long version = 0;
    if (command.path().length() <= MAX_PATH_LENGTH
        && command.expected() == (found == null ? 0 : found.version())) {
      version = ++counter;
      size += growth(command.path(), command.value());
      authors.recordNewLines(
          command.path(), command.author(), Optional.ofNullable(found), command.value());
      records.put(command.path(), new StoredRecord(version, command.value()));
    }
    recentWrites.add(command.id(), version);
    return toResult(command.id(), command.path(), version);
  }

  /** Skips the entry at an index of the log. */
  synchronized void skip(long logIndex) {
    index = logIndex;
  }

  /** Returns the result of a write, if it is still stored. */
  synchronized Optional<WriteResult> findResult(RequestId id, String path) {
    OptionalLong version = recentWrites.find(id);
    return version.isEmpty()
        ? Optional.empty()
        : Optional.of(toResult(id, path, version.getAsLong()));
  }

  synchronized void writeTo(DataOutput out) throws IOException {
    out.writeInt(format);
    out.writeLong(index);
    out.writeLong(counter);
    out.writeInt(records.size());
    for (Map.Entry<String, StoredRecord> entry : records.entrySet()) {
      out.writeUTF(entry.getKey());
      out.writeLong(entry.getValue().version());
      out.writeInt(entry.getValue().value().length);
      out.write(entry.getValue().value());
    }
    recentWrites.writeTo(out);
    authors.writeTo(out);
  }

  /** Removes everything. */
  synchronized void clear() {
    records = new LinkedHashMap<>();
    recentWrites = new RecentWrites();
    authors = new Authors();
    size = 0;
    counter = 0;
    index = 0;
    format = Formats.OLDEST;
    publishOrigin();
  }

  /** Replaces the whole state by a snapshot. Changes nothing if the snapshot cannot be read. */
  void readFrom(DataInput in) throws IOException {
    int newFormat = in.readInt();
    if (!Formats.isKnown(newFormat, newestFormat)) {
      throw new IOException(Formats.unknownFormatMessage("A snapshot", newFormat));
    }
    long newIndex = in.readLong();
    long newCounter = in.readLong();
    long newSize = 0;
    Map<String, StoredRecord> newRecords = new LinkedHashMap<>();
    for (int left = in.readInt(); left > 0; left--) {
      String path = readText(in);
      long version = in.readLong();
      byte[] value = readValue(in);
      if (version <= 0) {
        throw new IOException("A snapshot has version " + version + " of the record " + path);
      }
      if (newRecords.put(path, new StoredRecord(version, value)) != null) {
        throw new IOException("A snapshot has the record " + path + " twice");
      }
      newSize += size(path, value);
    }
    RecentWrites newRecentWrites = RecentWrites.readFrom(in);
    Authors newAuthors = Authors.readFrom(in);
    synchronized (this) {
      records = newRecords;
      size = newSize;
      recentWrites = newRecentWrites;
      authors = newAuthors;
      counter = newCounter;
      index = newIndex;
      format = newFormat;
      publishOrigin();
    }
  }

  /*
   * Rejects damaged text that would be too long to write back, which would make every later
   * snapshot fail.
   */
  private static String readText(DataInput in) throws IOException {
    String text = in.readUTF();
    // This is the length in modified UTF-8, the encoding of writeUTF.
    int length = text.chars().map(c -> c > 0x7ff ? 3 : c > 0x7f || c == 0 ? 2 : 1).sum();
    if (length > MAX_UTF_BYTES) {
      throw new IOException("A snapshot has a text of " + length + " bytes");
    }
    return text;
  }

  /*
   * Allocates in steps, so that a corrupt length cannot claim much more memory than the snapshot's
   * size.
   */
  private static byte[] readValue(DataInput in) throws IOException {
    int length = in.readInt();
    if (length < 0) {
      throw new IOException("A snapshot has a record of " + length + " bytes");
    }
    byte[] value = new byte[Math.min(length, StoredRecord.MAX_BYTES)];
    in.readFully(value);
    while (value.length < length) {
      int read = value.length;
      value = Arrays.copyOf(value, (int) Math.min(length, 2L * read));
      in.readFully(value, read, value.length - read);
    }
    return value;
  }

  private static long size(String path, byte[] value) {
    if (path.equals(ClusterId.PATH)) {
      return 0; // The storage limit is for the records of users.
    }
    return (long) path.length() + Math.max(MIN_CHARGED_BYTES, value.length);
  }

  private synchronized WriteResult toResult(RequestId id, String path, long version) {
    Optional<StoredRecord> current =
        version == 0 ? Optional.ofNullable(records.get(path)) : Optional.empty();
    return new WriteResult(id, path, version, current, counter);
  }

  /**
   * The versions of recent writes, so that a repeated command gets the same answer and is not
   * applied again. Bounded, and identical on every voter.
   */
  static final class RecentWrites {

    /** Beyond this many clients, the one that wrote least recently is evicted. */
    private static final int MAX_CLIENTS = 256;

    private static final int MAX_PER_CLIENT = 16;

    private final LinkedHashMap<Long, LinkedHashMap<Long, Long>> clients = new LinkedHashMap<>();

    /**
     * Returns the version that a write produced, 0 if it was refused, or empty if it is not
     * remembered.
     */
    OptionalLong find(RequestId id) {
      Map<Long, Long> versionsBySequence = clients.get(id.client());
      Long version = versionsBySequence == null ? null : versionsBySequence.get(id.sequence());
      return version == null ? OptionalLong.empty() : OptionalLong.of(version);
    }

    void add(RequestId id, long version) {
      LinkedHashMap<Long, Long> versionsBySequence = clients.remove(id.client());
      if (versionsBySequence == null) {
        versionsBySequence = new LinkedHashMap<>();
      }
      versionsBySequence.put(id.sequence(), version);
      evictEldest(versionsBySequence, MAX_PER_CLIENT);
      clients.put(id.client(), versionsBySequence);
      evictEldest(clients, MAX_CLIENTS);
    }

    void writeTo(DataOutput out) throws IOException {
      out.writeInt(clients.size());
      for (Map.Entry<Long, LinkedHashMap<Long, Long>> client : clients.entrySet()) {
        out.writeLong(client.getKey());
        out.writeInt(client.getValue().size());
        for (Map.Entry<Long, Long> answer : client.getValue().entrySet()) {
          out.writeLong(answer.getKey());
          out.writeLong(answer.getValue());
        }
      }
    }

    static RecentWrites readFrom(DataInput in) throws IOException {
      RecentWrites recentWrites = new RecentWrites();
      for (int left = in.readInt(); left > 0; left--) {
        long client = in.readLong();
        for (int more = in.readInt(); more > 0; more--) {
          recentWrites.add(new RequestId(client, in.readLong()), in.readLong());
        }
      }
      return recentWrites;
    }

    private static <K, V> void evictEldest(SequencedMap<K, V> map, int maxSize) {
      if (map.size() > maxSize) {
        map.pollFirstEntry();
      }
    }
  }

  /**
   * Remembers who really wrote each line of a record that attributes an action to a person (with
   * {@code by=}). The <em>author</em> is the subject of the writing client's certificate. Bounded,
   * and identical on every voter.
   *
   * <p>Lines that voters write themselves are not recorded, because a leader that carries out
   * someone's request repeats that person's name.
   */
  static final class Authors {

    private static final int MAX_LINES = 1000;
    private static final int MAX_PER_RECORD = 100;

    /** The longest line that is kept, in characters. Lines with operator input have under 2000. */
    private static final int MAX_LINE_LENGTH = 4000;

    /** Marks the path of a virtual record, which is read to find out who wrote another record. */
    private static final String VIRTUAL_PATH_MARKER = "/authors.";

    /*
     * Matches the key "by", or any key with an escaped character, which might decode to "by".
     */
    private static final Pattern ACTOR_KEY = Pattern.compile(" (?:by|[^ =%]*+%[^ =]*+)=");

    private final Set<Written> lines = new LinkedHashSet<>(); // Oldest first.

    private record Written(String path, String author, String line) {}

    /** Returns the path of the virtual record that lists a record's authors. */
    static String virtualPath(String path) {
      return path.replaceFirst("/", VIRTUAL_PATH_MARKER);
    }

    /** Looks only at the kind, because a user's name can begin with "authors." too. */
    static boolean isVirtualPath(String path) {
      return path.startsWith(VIRTUAL_PATH_MARKER, path.indexOf('/'));
    }

    /** Notes the author of those lines that a record did not have before. */
    void recordNewLines(String path, String author, Optional<StoredRecord> before, byte[] after) {
      if (author.isEmpty()) {
        return;
      }
      Set<String> known = before.map(record -> lines(record.value())).orElse(Set.of());
      for (String line : lines(after)) {
        if (!known.contains(line) && ACTOR_KEY.matcher(line).find()) {
          add(new Written(path, author, line.length() > MAX_LINE_LENGTH ? "" : line));
        }
      }
    }

    private void add(Written written) {
      if (!lines.add(written)) {
        return;
      }
      long linesInRecord =
          lines.stream().filter(each -> each.path().equals(written.path())).count();
      Iterator<Written> eldest = lines.iterator();
      if (linesInRecord > MAX_PER_RECORD) {
        while (!eldest.next().path().equals(written.path())) {
          // Skips the lines of other records.
        }
        eldest.remove();
      } else if (lines.size() > MAX_LINES) {
        eldest.next();
        eldest.remove();
      }
    }

    /**
     * Returns the virtual record with a record's authors, in the form that {@link #decode} reads.
     */
    Optional<StoredRecord> read(String virtualPath, long version) {
      String path = virtualPath.replaceFirst(Pattern.quote(VIRTUAL_PATH_MARKER), "/");
      StringBuilder text = new StringBuilder();
      for (Written written : lines) {
        if (written.path().equals(path)) {
          text.append(written.author()).append('\n').append(written.line()).append('\n');
        }
      }
      byte[] value = text.toString().getBytes(StandardCharsets.UTF_8);
      // Return all or nothing: a partial list could attribute a line to someone whose text was only
      // copied.
      return value.length == 0 || value.length > StoredRecord.MAX_BYTES
          ? Optional.empty()
          : Optional.of(new StoredRecord(version, value));
    }

    /** Parses a virtual record of authors into a map from each line to its authors. */
    static Map<String, Set<String>> decode(Optional<StoredRecord> record) {
      Map<String, Set<String>> authors = new TreeMap<>();
      String[] texts =
          record
              .map(found -> new String(found.value(), StandardCharsets.UTF_8))
              .orElse("")
              .split("\n", -1);
      for (int i = 0; i + 1 < texts.length; i += 2) {
        authors.computeIfAbsent(texts[i + 1], line -> new TreeSet<>()).add(texts[i]);
      }
      return authors;
    }

    void writeTo(DataOutput out) throws IOException {
      out.writeInt(lines.size());
      for (Written written : lines) {
        out.writeUTF(written.path());
        out.writeUTF(written.author());
        out.writeUTF(written.line());
      }
    }

    static Authors readFrom(DataInput in) throws IOException {
      Authors authors = new Authors();
      for (int left = in.readInt(); left > 0; left--) {
        authors.lines.add(new Written(readText(in), readText(in), readText(in)));
      }
      return authors;
    }

    private static Set<String> lines(byte[] value) {
      Set<String> lines = new LinkedHashSet<>();
      Collections.addAll(lines, new String(value, StandardCharsets.UTF_8).split("\n", -1));
      return lines;
    }
  }
}
