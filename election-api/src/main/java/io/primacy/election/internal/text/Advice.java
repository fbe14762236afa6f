package io.primacy.election.internal.text;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Adds the namespace option to the commands that a message suggests, so that {@code 'primacy
 * status'} becomes {@code 'primacy status -n billing'}. Commands need the option if several
 * applications share the store.
 *
 * <p>A message must put such a command in single quotes, on one line. The code that prints or logs
 * the message then calls {@link #complete}.
 */
public final class Advice {

  /** Leaves texts as they are. */
  public static final Advice UNCHANGED = new Advice("");

  /** Matches a quoted command, except the listed subcommands, which never get the option. */
  private static final Pattern COMMAND =
      Pattern.compile("'(primacy (?!run|exec|witness|backends|help)[a-z][^'\"\\n]*+)'");

  /** Matches a command that already has a namespace, or only asks for help. */
  private static final Pattern NEEDS_NO_NAMESPACE = Pattern.compile(" (-n|--namespace|--help)\\b");

  private final String option;

  private Advice(String option) {
    this.option = option;
  }

  public static Advice forNamespace(String namespace) {
    return new Advice(" -n " + namespace);
  }

  /** Returns the text with the namespace added to each command that needs it. Idempotent. */
  public String complete(String text) {
    return COMMAND
        .matcher(text)
        .replaceAll(found ->
            Matcher.quoteReplacement(
                NEEDS_NO_NAMESPACE.matcher(found.group()).find()
                    ? found.group()
                    : "'" + found.group(1) + option + "'"));
  }
}
