package io.primacy.election.node.operate;

import io.primacy.election.node.console.ExitCode;
import io.primacy.election.node.console.Json;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Looks for problems before they cause an outage. */
@Command(
    name = "doctor",
    description = {
      "Look for problems before they cause an outage.",
      "Checks the configuration, the store, write permission, clocks, timings and"
          + " redundancy. Changes nothing. Exits with 1 if something is wrong.",
      "Jobs that run more often than once a minute are not recorded, so only the application's log shows their failures."
    },
    mixinStandardHelpOptions = true)
public final class DoctorCommand implements Callable<Integer> {

  @Mixin private final CommandOptions options = new CommandOptions();

  @Override
  public Integer call() {
    try (NamespaceConnection operator = options.namespacesForDiagnosis().openSingle()) {
      List<Finding> findings = new Diagnosis(operator).findings();
      boolean healthy = findings.stream().noneMatch(each -> each.verdict() == Verdict.BAD);
      StringBuilder text = new StringBuilder();
      findings.forEach(finding -> text.append(finding.line(options.ansi())));
      text.append(summary(findings));
      var object = Json.object().put("well", healthy);
      var array = object.putArray("findings");
      findings.forEach(finding ->
          array
              .addObject()
              .put("verdict", finding.verdict().name())
              .put("what", finding.subject())
              .put("found", finding.message()));
      options.print(text.toString(), object);
      return healthy ? ExitCode.OK : ExitCode.NO;
    }
  }

  static String summary(List<Finding> findings) {
    if (findings.stream().anyMatch(each -> each.verdict() == Verdict.BAD)) {
      return "Something is wrong, see above.";
    }
    return findings.stream()
        .flatMap(each -> each.caveat().stream())
        .findFirst()
        .map(caveat -> caveat + ", see the notes above.")
        .orElse("Nothing is wrong.");
  }
}
