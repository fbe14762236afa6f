package io.primacy.lab.cluster;

import io.primacy.election.node.console.Json;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A file that several processes append to, protected by fencing tokens. It accepts an append only
 * if the token is at least the highest token accepted before. Refused appends go to a second file.
 *
 * <p>The highest token is read from the file itself, so the check survives every process. If a
 * process dies during an append, the next append removes the incomplete line.
 */
public final class Ledger implements AutoCloseable {

  private static final int MAX_ENTRY_BYTES = 4096;

  /**
   * One line of the ledger, or of the file of refused appends.
   *
   * @param sequence counts from 1; in a refused entry, the number that it would have had
   * @param token of the writer
   * @param highest the highest token accepted before
   * @param node that wrote the entry
   * @param id the node, the token and a counter from 1, for example {@code n1-3-17}
   */
  public record Entry(long sequence, long token, long highest, String node, String id) {

    private String line() {
      ObjectNode object = Json.object();
      object.put("sequence", sequence).put("token", token).put("highest", highest);
      return Json.toLine(object.put("node", node).put("id", id));
    }

    private static Entry parse(Path file, String line) throws IOException {
      JsonNode json = Json.parse(line).orElseGet(Json::object);
      if (!json.path("sequence").canConvertToLong()
          || !json.path("token").canConvertToLong()
          || !json.path("highest").canConvertToLong()
          || !json.path("node").isString()
          || !json.path("id").isString()) {
        throw new IOException("Ledger " + file + " contains an invalid line: " + line);
      }
      return new Entry(
          json.path("sequence").longValue(),
          json.path("token").longValue(),
          json.path("highest").longValue(),
          json.path("node").stringValue(),
          json.path("id").stringValue());
    }
  }

  /** The result of an append. The entry of a refused append is never added to the ledger. */
  record Outcome(boolean accepted, Entry entry) {}

  private final Path file;
  private final FileChannel accepted;
  private final FileChannel refused;

  private Ledger(Path file, FileChannel accepted, FileChannel refused) {
    this.file = file;
    this.accepted = accepted;
    this.refused = refused;
  }

  static Ledger open(Path file) throws IOException {
    FileChannel accepted = openForAppend(file);
    return new Ledger(file, accepted, openForAppend(refusedFile(file)));
  }

  /** The file with the refused appends of a ledger. */
  public static Path refusedFile(Path ledger) {
    return ledger.resolveSibling(ledger.getFileName() + ".refused");
  }

  /** Reads all complete entries. */
  public static List<Entry> read(Path file) throws IOException {
    String text = Files.exists(file) ? Files.readString(file) : "";
    return parse(file, text.substring(0, text.lastIndexOf('\n') + 1));
  }

  private static List<Entry> parse(Path file, String lines) throws IOException {
    List<Entry> entries = new ArrayList<>();
    for (String line : lines.lines().toList()) {
      entries.add(Entry.parse(file, line));
    }
    return entries;
  }

  /** Appends an entry if its token is high enough. Waits while another process appends. */
  Outcome append(long token, String node, String id) throws IOException {
    // The file lock is held per process, so the monitor must exclude the other threads.
    synchronized (Ledger.class) {
      FileLock lock = accepted.lock();
      try {
        Optional<Entry> last = last();
        long highest = last.map(Entry::token).orElse(0L);
        long sequence = last.map(Entry::sequence).orElse(0L) + 1;
        Entry entry = new Entry(sequence, token, highest, node, id);
        boolean accept = token >= highest;
        write(accept ? accepted : refused, entry);
        return new Outcome(accept, entry);
      } finally {
        lock.release();
      }
    }
  }

  @Override
  public void close() throws IOException {
    try (accepted) {
      refused.close();
    }
  }

  /* Returns the last complete entry and removes an incomplete line after it. */
  private Optional<Entry> last() throws IOException {
    long size = accepted.size();
    int length = (int) Math.min(size, 2 * MAX_ENTRY_BYTES);
    ByteBuffer tail = ByteBuffer.allocate(length);
    while (tail.hasRemaining() && accepted.read(tail, size - length + tail.position()) >= 0) {}
    // ISO-8859-1 maps each byte to one character, so string offsets are byte offsets.
    String text = new String(tail.array(), 0, tail.position(), StandardCharsets.ISO_8859_1);
    int end = text.lastIndexOf('\n') + 1;
    accepted.truncate(size - length + end);
    if (end == 0) {
      return Optional.empty();
    }
    return Optional.of(
        Entry.parse(file, text.substring(text.lastIndexOf('\n', end - 2) + 1, end - 1)));
  }

  private static void write(FileChannel channel, Entry entry) throws IOException {
    byte[] bytes = (entry.line() + "\n").getBytes(StandardCharsets.US_ASCII);
    if (bytes.length > MAX_ENTRY_BYTES) {
      throw new IOException(
          "A ledger entry has " + bytes.length + " bytes; the limit is " + MAX_ENTRY_BYTES + ".");
    }
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    long position = channel.size();
    while (buffer.hasRemaining()) {
      position += channel.write(buffer, position);
    }
  }

  private static FileChannel openForAppend(Path file) throws IOException {
    return FileChannel.open(
        file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
  }

  /** Reads the entries that were added since the last call. Takes no lock. */
  static final class Tail {

    private static final int MAX_BYTES = 64 * 1024;

    private final Path file;
    private long position; // The first byte that was not returned yet.

    Tail(Path file) {
      this.file = file;
    }

    List<Entry> next() throws IOException {
      if (!Files.exists(file)) {
        return List.of();
      }
      ByteBuffer buffer = ByteBuffer.allocate(MAX_BYTES);
      try (FileChannel channel = FileChannel.open(file)) {
        channel.read(buffer, position);
      }
      String text = new String(buffer.array(), 0, buffer.position(), StandardCharsets.US_ASCII);
      int end = text.lastIndexOf('\n') + 1; // Only complete lines.
      List<Entry> entries = parse(file, text.substring(0, end));
      position += end;
      return entries;
    }
  }
}
