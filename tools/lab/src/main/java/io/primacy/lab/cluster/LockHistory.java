package io.primacy.lab.cluster;

import io.primacy.election.internal.text.Plural;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;

/** The file in which all nodes record when they held which keys, and its checks. */
public final class LockHistory {

  /**
   * A time during which a key was certainly held: its lock was granted before {@code from}, and
   * {@code isHeld()} was true after {@code to}. Both are nanoseconds on the monotonic clock, which
   * all processes of a machine share.
   *
   * @param owner unique for each request
   */
  record Hold(String key, String owner, long token, long from, long to) {

    String line() {
      return key + " " + owner + " " + token + " " + from + " " + to + "\n";
    }

    static Hold parse(String line) {
      String[] words = line.split(" ", -1);
      return new Hold(
          words[0],
          words[1],
          Long.parseLong(words[2]),
          Long.parseLong(words[3]),
          Long.parseLong(words[4]));
    }
  }

  private LockHistory() {}

  /** One write keeps the lines of different processes apart, and survives a kill. */
  static void append(FileOutputStream file, List<Hold> holds) throws IOException {
    StringBuilder lines = new StringBuilder();
    holds.forEach(hold -> lines.append(hold.line()));
    file.write(lines.toString().getBytes(StandardCharsets.US_ASCII));
  }

  /** Checks exclusion and the order of tokens. Both fail if no key ever had two holders in turn. */
  public static List<Check> check(Path file) throws IOException {
    String text = Files.exists(file) ? Files.readString(file) : "";
    // A node that still runs may be writing the last line.
    return check(text.substring(0, text.lastIndexOf('\n') + 1).lines().map(Hold::parse).toList());
  }

  static List<Check> check(List<Hold> recorded) {
    // A holder records a lock when it begins, in case it is killed, and again when it ends.
    Map<List<String>, Hold> longest = new HashMap<>();
    for (Hold hold : recorded) {
      longest.merge(List.of(hold.key(), hold.owner()), hold, (a, b) -> a.to() >= b.to() ? a : b);
    }
    List<Hold> holds = new ArrayList<>(longest.values());
    holds.sort(Comparator.comparing(Hold::key).thenComparingLong(Hold::from));
    return List.of(
        ofSuccessors("no key has two holders at once", holds, (a, b) -> a.to() < b.from()),
        ofSuccessors(
            "the token of a key rises with each holder", holds, (a, b) -> a.token() < b.token()));
  }

  private static Check ofSuccessors(String claim, List<Hold> holds, BiPredicate<Hold, Hold> rule) {
    int changes = 0;
    for (int i = 1; i < holds.size(); i++) {
      Hold earlier = holds.get(i - 1);
      Hold later = holds.get(i);
      if (earlier.key().equals(later.key())) {
        if (!rule.test(earlier, later)) {
          return new Check(claim, false, earlier + " is followed by " + later);
        }
        changes++;
      }
    }
    return new Check(claim, changes > 0, Plural.of(changes, "change") + " of holder");
  }
}
