package io.primacy.election.node.operate;

import io.primacy.election.LockSetView;
import io.primacy.election.internal.stores.RecordKinds;
import io.primacy.election.node.console.CommandException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds and reads sets of locks for the commands. */
final class LockSets {

  private static final Pattern RECORD = Pattern.compile("(.+)\\.([1-9]?[0-9])");

  private LockSets() {}

  /**
   * Returns the set that a lock record belongs to, such as {@code coins} for {@code coins.17}. Each
   * set is spread over numbered records.
   */
  static Optional<String> setNameOf(String record) {
    Matcher matcher = RECORD.matcher(record);
    return matcher.matches() && Integer.parseInt(matcher.group(2)) < RecordKinds.LOCK_BUCKETS
        ? Optional.of(matcher.group(1))
        : Optional.empty();
  }

  /**
   * Reads a set.
   *
   * @throws CommandException if the store has never seen it, so that a mistyped name does not look
   *     like a set without holders
   */
  static LockSetView read(NamespaceConnection operator, String set) {
    LockSetView view;
    try {
      view =
          operator.await(
              "read the locks of " + set,
              operator.withRetries(() -> operator.operations().locks(set)));
    } catch (IllegalArgumentException e) {
      throw CommandException.refused(String.valueOf(e.getMessage()));
    }
    Optional<List<String>> known =
        view.keys().isEmpty() ? operator.catalog().lockSets() : Optional.empty();
    if (known.isPresent() && !known.get().contains(set)) {
      throw CommandException.refused(
          "The set of locks '%s' has never been used in namespace '%s'.%s"
              .formatted(set, operator.config().namespace(), Texts.suggestion(set, known.get())));
    }
    return view;
  }
}
