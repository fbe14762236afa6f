package io.primacy.election.node;

import io.primacy.election.node.console.ExitCode;
import io.primacy.election.node.console.Output.Failure;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Explains a command line that cannot be parsed. */
final class UsageErrors {

  /**
   * Maps other tools' command names to Primacy's. A suggestion based on spelling would name the
   * wrong command for these.
   */
  private static final Map<String, String> SYNONYMS =
      Map.of(
          "switchover",
          "handover",
          "switch",
          "handover",
          "failover",
          "handover",
          "promote",
          "handover",
          "transfer",
          "handover",
          "moveleader",
          "handover",
          "demote",
          "step-down",
          "resign",
          "step-down",
          "unpause",
          "resume",
          "list",
          "status");

  private static final Pattern PASSWORD_OPTION =
      Pattern.compile("(?s)-[pW].*|--(from-)?(pass|pw).*");

  private UsageErrors() {}

  static Failure explain(ParameterException exception, List<String> arguments) {
    String name = exception.getCommandLine().getCommandSpec().qualifiedName();
    return new Failure(
        ExitCode.USAGE, List.of(problem(exception, arguments) + " See '" + name + " --help'."));
  }

  private static String problem(ParameterException exception, List<String> arguments) {
    // A password option gets a fixed message, because picocli's message would quote the password in
    // a form that redaction cannot recognize.
    if (arguments.stream()
        .takeWhile(word -> !word.equals("--"))
        .anyMatch(PASSWORD_OPTION.asMatchPredicate())) {
      return arguments.get(0).equals("exec")
          ? "Unknown option. Write -- before the program, and put a password in PRIMACY_PASSWORD."
          : "There is no option -p, -W or --password. Put a password in PRIMACY_PASSWORD.";
    }
    String message =
        Failure.withoutSecrets(String.valueOf(exception.getMessage()), arguments)
            .replace("is not an int", "is not a whole number");
    return message
        + (message.endsWith(".") ? "" : ".")
        + (exception instanceof UnmatchedArgumentException unmatched ? hint(unmatched) : "");
  }

  private static String hint(UnmatchedArgumentException exception) {
    String word = exception.getUnmatched().stream().findFirst().orElse("");
    boolean isTopLevel = exception.getCommandLine().getParent() == null;
    if (isTopLevel && word.matches("(?s)(--url|--config|-c)(=.*)?")) {
      return " Write the command before its options.";
    }
    if (word.contains("://") && !word.startsWith("-")) {
      return " Write --url before a URL.";
    }
    return Optional.ofNullable(isTopLevel ? SYNONYMS.get(word.replace("-", "")) : null)
        .or(() -> exception.getSuggestions().stream().findFirst())
        .map(closest -> " Closest: " + closest + ".")
        .orElse("");
  }
}
