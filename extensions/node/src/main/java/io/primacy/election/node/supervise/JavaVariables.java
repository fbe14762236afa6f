package io.primacy.election.node.supervise;

import io.primacy.election.node.console.ExitCode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Explains a failed start by the variables from which every JVM takes options. They reach both the
 * supervisor and its node, so the supervisor holds any port that they name before the node starts.
 */
final class JavaVariables {

  private static final List<String> NAMES =
      List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

  /**
   * The node has given its own reason, or was ended by SIGHUP, SIGINT, SIGKILL or SIGTERM. Java
   * itself exits with 1 for JMX, with 2 for a debugger, and by SIGABRT for an agent.
   */
  private static final Set<Integer> OTHER_CAUSES =
      Set.of(ExitCode.OK, ExitCode.SOFTWARE, ExitCode.CONFIGURATION, 129, 130, 137, 143);

  private JavaVariables() {}

  /**
   * Returns advice about a node that ended before it reported to its supervisor, if these variables
   * may be the cause. Omits their values, which can hold passwords.
   */
  static Optional<String> explainFailedStart(int exitCode, Map<String, String> environment) {
    List<String> set =
        NAMES.stream().filter(name -> !environment.getOrDefault(name, "").isBlank()).toList();
    if (set.isEmpty() || OTHER_CAUSES.contains(exitCode)) {
      return Optional.empty();
    }
    return Optional.of(
        ("The node ended at its start, possibly because of the options in %s. The supervisor and"
                + " the node both apply them, and cannot share the port of JMX, an agent or a"
                + " debugger. Remove such options there. Give them to the node in PRIMACY_OPTS, or"
                + " to the program of 'exec' with '-- env %s=... PROGRAM'.")
            .formatted(String.join(" and ", set), set.get(0)));
  }
}
