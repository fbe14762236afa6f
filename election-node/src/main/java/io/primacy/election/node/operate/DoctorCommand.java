package io.primacy.election.node.operate;

import io.primacy.election.DamagedRecordException;
import io.primacy.election.Directives.Directive;
import io.primacy.election.ElectionView;
import io.primacy.election.ElectionView.Candidate;
import io.primacy.election.ElectionView.Holder;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.Interruptions;
import io.primacy.election.NodeView;
import io.primacy.election.Timing;
import io.primacy.election.node.console.CommandException;
import io.primacy.election.node.console.ExitCode;
import io.primacy.election.node.console.Json;
import io.primacy.election.node.console.Table;
import io.primacy.election.node.run.LeaseStatistics;
import io.primacy.election.node.run.StoreProbe;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Mixin;

/** Looks for problems before they cause an outage. */
@Command(
    name = "doctor",
    description = {
      "Look for problems before they cause an outage.",
      "Checks the configuration, the store, the right to write, clocks, timings and redundancy."
          + " Changes nothing. Exits with 1 if something is wrong."
    },
    mixinStandardHelpOptions = true)
public final class DoctorCommand implements Callable<Integer> {

  

  @Mixin private final CommandOptions options = new CommandOptions();

  @Override
  public Integer call() {
    try (OperatorSession operator = options.namespaces().openOnly()) {
      List<Finding> findings = new Diagnosis(operator).findings();
      boolean well = findings.stream().noneMatch(each -> each.verdict() == Verdict.BAD);
      StringBuilder text = new StringBuilder();
      findings.forEach(finding -> text.append(finding.line(options.ansi())));
      text.append(well ? "Nothing is wrong." : "Something is wrong, see above.");
      var object = Json.object().put("well", well);
      var array = object.putArray("findings");
      findings.forEach(finding -> array.add(Json.object(finding)));
      options.print(text.toString(), object);
      return well ? ExitCode.OK : ExitCode.NO;
    }
  }












}
