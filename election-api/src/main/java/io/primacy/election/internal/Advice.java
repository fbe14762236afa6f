package io.primacy.election.internal;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Adds the namespace to the commands that a text suggests, which need it if several applications
 * share the store. Messages put such a command in single quotes, on one line, and leave that to the
 * code that prints or logs them.
 */
public final class Advice {

  /** Leaves texts as they are. */
  public static final Advice UNCHANGED = new Advice("");

  private static final Pattern COMMAND =
      Pattern.compile("'(primacy (?!run|exec|witness|backends|help)[a-z][^'\"\\n]*+)'");

  private static final Pattern COMPLETE = Pattern.compile(" (-n|--namespace|--help)\\b");

  private final String option;

  private Advice(String option) {
    this.option = option;
  }

  public static Advice in(String namespace) {
    return new Advice(" -n " + namespace);
  }

  /** Changes nothing when it is applied again. */
  public String complete(String text) {
    return COMMAND
        .matcher(text)
        .replaceAll(
            found ->
                Matcher.quoteReplacement(
                    COMPLETE.matcher(found.group()).find()
                        ? found.group()
                        : "'" + found.group(1) + option + "'"));
  }
}
