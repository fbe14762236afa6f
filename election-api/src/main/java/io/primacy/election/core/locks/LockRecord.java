package io.primacy.election.core.locks;

import io.primacy.election.core.record.ElectionRecord.Holder;
import io.primacy.election.core.record.Line;
import io.primacy.election.core.record.LineReader;
import io.primacy.election.core.record.RecordFormat;
import io.primacy.election.core.record.UnreadableRecordException;
import io.primacy.election.internal.stores.RecordKinds;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * The stored content of one bucket. The keys of a set of locks are hashed into {@link #BUCKETS}
 * buckets, each of which is one record. The claims on a key form a queue: the first claim holds the
 * key, and the later claims wait in order.
 *
 * @param lost for each node, the last generation (see {@link io.primacy.election.LockHolder}) whose
 *     claims were removed although its work may not have ended; the oldest entry first
 * @param unknownLines unknown lines written by a later release, which are preserved
 */
public record LockRecord(List<Claim> claims, Map<String, Long> lost, List<Line> unknownLines) {

  /** The number of buckets per set. Like {@link #bucketOf}, it is fixed by the stored format. */
  public static final int BUCKETS = RecordKinds.LOCK_BUCKETS;

  public static final LockRecord EMPTY = new LockRecord(List.of(), Map.of(), List.of());

  public static final RecordFormat<LockRecord> FORMAT =
      new RecordFormat<>(LockRecord::encode, LockRecord::decode, record -> false);

  private static final Pattern ESCAPED = Pattern.compile("\\\\u([0-9a-f]{4})");

  /**
   * The claim of one request on one key.
   *
   * @param generation identifies the group of the node's locks that a fence rejects together
   * @param request the id of the request's attempt, unique within the session
   * @param requestedAt the wall-clock time of the request, for display only
   * @param unknownValues unknown values written by a later release, which are preserved
   */
  public record Claim(
      String key,
      Holder holder,
      long generation,
      long request,
      long token,
      long requestedAt,
      String owner,
      Map<String, String> unknownValues) {

    private void write(Line.Writer text) {
      text.line("lock")
          .put("key", escape(key))
          .put("node", holder.node())
          .put("session", holder.incarnation())
          .putMillis("lease", holder.leaseMillis());
      if (generation != holder.incarnation()) {
        text.put("generation", generation);
      }
      text.put("request", request)
          .put("token", token)
          .put("at", requestedAt)
          .put("owner", escape(owner))
          .putAll(unknownValues);
    }

    private static Claim read(LineReader in) throws UnreadableRecordException {
      Holder holder =
          new Holder(in.requiredName("node"), in.count("session"), in.lease("lease", 1));
      long token = in.count("token");
      if (token == 0) {
        throw in.invalidValue("token", "which is not a token");
      }
      return new Claim(
          unescape(in.get("key")),
          holder,
          in.has("generation") ? in.count("generation") : holder.incarnation(),
          in.count("request"),
          token,
          in.number("at"),
          unescape(in.get("owner")),
          Map.copyOf(in.unreadValues()));
    }
  }

  public static RecordKey key(String set, int bucket) {
    return new RecordKey(RecordKinds.LOCKS, set + "." + bucket);
  }

  public static int bucketOf(String key) {
    CRC32C hash = new CRC32C();
    hash.update(key.getBytes(StandardCharsets.UTF_8));
    return (int) (hash.getValue() % BUCKETS);
  }

  /** Returns the number of bytes that these claims take in a record. */
  public static int bytes(List<Claim> claims) {
    Line.Writer text = new Line.Writer();
    claims.forEach(claim -> claim.write(text));
    // Exclude the record's header line and its line break.
    return text.toBytes().length - Line.FORMAT.length() - 1;
  }

  public byte[] encode() {
    Line.Writer text = new Line.Writer();
    claims.forEach(claim -> claim.write(text));
    lost.forEach((node, last) -> text.line("lost").put("node", node).put("generation", last));
    unknownLines.forEach(line -> text.line(line.word()).putAll(line.values()));
    return text.toBytes();
  }

  public static LockRecord decode(byte[] bytes) throws UnreadableRecordException {
    List<Claim> claims = new ArrayList<>();
    Map<String, Long> lost = new LinkedHashMap<>();
    List<Line> unknownLines = new ArrayList<>();
    for (Line line : Line.decode(bytes)) {
      LineReader in = new LineReader(line);
      switch (line.word()) {
        case "lock" -> claims.add(Claim.read(in));
        case "lost" -> lost.merge(in.requiredName("node"), in.count("generation"), Math::max);
        default -> unknownLines.add(line);
      }
    }
    return new LockRecord(claims, lost, unknownLines);
  }

  /**
   * Escapes unpaired surrogates and backslashes as in Java source code. UTF-8 cannot represent an
   * unpaired surrogate, so two different keys could otherwise be stored as the same text.
   */
  private static String escape(String text) {
    if (text.chars().noneMatch(LockRecord::needsEscape)) {
      return text;
    }
    StringBuilder escaped = new StringBuilder();
    text.codePoints()
        .forEach(
            c -> escaped.append(needsEscape(c) ? "\\u%04x".formatted(c) : Character.toString(c)));
    return escaped.toString();
  }

  private static boolean needsEscape(int c) {
    return c == '\\' || (c >= Character.MIN_SURROGATE && c <= Character.MAX_SURROGATE);
  }

  private static String unescape(String text) {
    return text.indexOf('\\') < 0 ? text : ESCAPED.matcher(text).replaceAll(LockRecord::character);
  }

  private static String character(MatchResult escaped) {
    return Matcher.quoteReplacement(Character.toString(Integer.parseInt(escaped.group(1), 16)));
  }
}
