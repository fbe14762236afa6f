package io.primacy.election.node.operate;

import io.primacy.election.internal.stores.StoreWarning;
import io.primacy.election.node.console.Table;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine.Help.Ansi;

/**
 * The result of one check of the command {@code doctor}.
 *
 * @param subject the thing that was checked
 * @param message what the check found and, if the verdict is bad, what to do
 * @param caveat for a serious note, the text that replaces "Nothing is wrong" in the summary
 */
record Finding(Verdict verdict, String subject, String message, Optional<String> caveat) {

  Finding(Verdict verdict, String subject, String message) {
    this(verdict, subject, message, Optional.empty());
  }

  static Finding good(String subject, String message) {
    return new Finding(Verdict.GOOD, subject, message);
  }

  static Finding note(String subject, String message) {
    return new Finding(Verdict.NOTE, subject, message);
  }

  static Finding failedWork(String subject, String message) {
    return new Finding(Verdict.NOTE, subject, message, Optional.of("Work has failed recently"));
  }

  static Finding failedCheck(String subject, String message) {
    return new Finding(Verdict.NOTE, subject, message, Optional.of("A health check fails"));
  }

  static Finding uncheckedVoters(String subject, String message) {
    return new Finding(
        Verdict.NOTE, subject, message, Optional.of("Not all voters could be checked"));
  }

  /** Even an unmarked warning withholds the all-clear, because a vendor may not mark any. */
  static Finding storeWarning(String subject, StoreWarning warning) {
    return switch (warning.kind()) {
      case UNSAFE -> bad(subject, warning.text());
      case NOTE ->
          new Finding(
              Verdict.NOTE, subject, warning.text(), Optional.of("The store has a warning"));
    };
  }

  static Finding bad(String subject, String message) {
    return new Finding(Verdict.BAD, subject, message);
  }

  String line(Ansi ansi) {
    String word = String.format(Locale.ROOT, "%-5s", verdict.name().toLowerCase(Locale.ROOT));
    String line = Table.wrapped(word + subject + ": " + message, word.length());
    return ansi.string("@|" + verdict.colour + " " + word + "|@")
        + line.substring(word.length())
        + System.lineSeparator();
  }
}
