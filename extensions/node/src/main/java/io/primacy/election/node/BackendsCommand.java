package io.primacy.election.node;

import static java.util.Locale.ROOT;
import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;

import io.primacy.election.node.backends.InstalledBackends;
import io.primacy.election.node.backends.InstalledBackends.Found;
import io.primacy.election.node.console.ExitCode;
import io.primacy.election.node.console.Json;
import io.primacy.election.node.console.Output;
import io.primacy.election.node.console.Table;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;
import tools.jackson.databind.node.ObjectNode;

/** Lists the installed backends. */
@Command(
    name = "backends",
    description = {
      "List the installed backends: the stores that this program can use.",
      "Does not connect to them. Exits with 1 if one of them cannot be used."
    },
    mixinStandardHelpOptions = true)
final class BackendsCommand implements Callable<Integer> {

  @Mixin private final Output output = new Output();

  @Spec private @Nullable CommandSpec spec;

  @Override
  public Integer call() {
    List<Found> found = InstalledBackends.list();
    PrintWriter out = requireNonNull(spec).commandLine().getOut();
    if (output.json()) {
      out.println(json(found));
    } else {
      out.print(text(found));
    }
    out.flush();
    boolean usable = found.stream().allMatch(backend -> backend.problems().isEmpty());
    return usable ? ExitCode.OK : ExitCode.NO;
  }

  private static String text(List<Found> found) {
    StringBuilder text = new StringBuilder();
    text.append("Backends in ")
        .append(InstalledBackends.describeSearchPath())
        .append(":%n".formatted());
    if (found.isEmpty()) {
      return text.append("  none%n".formatted()).toString();
    }
    Table table = new Table("backend", "version", "capabilities", "jars#", "folder");
    found.stream()
        .filter(backend -> backend.name().isPresent())
        .forEach(backend ->
            table.row(
                backend.name().orElseThrow(),
                backend.version().orElse("?"),
                capabilities(backend),
                Integer.toString(backend.jars().size()),
                folder(backend)));
    text.append(table.render(Ansi.AUTO, 2));
    for (Found backend : found) {
      for (String problem : backend.problems()) {
        text.append("%n%s cannot be used: %s%n".formatted(backend.place(), problem));
      }
    }
    InstalledBackends.warnings()
        .forEach(warning -> text.append("%nWarning: %s%n".formatted(warning)));
    return text.toString();
  }

  private static String capabilities(Found backend) {
    return backend.capabilities().stream()
        .map(capability -> capability.name().toLowerCase(ROOT).replace('_', '-'))
        .collect(joining(" "));
  }

  private static String folder(Found backend) {
    return backend.place().replaceFirst(".*/", "");
  }

  private static String json(List<Found> found) {
    ObjectNode object = Json.object();
    object.put("place", InstalledBackends.describeSearchPath());
    var list = object.putArray("backends");
    for (Found backend : found) {
      ObjectNode entry = list.addObject();
      entry.put("name", backend.name().orElse(null));
      entry.put("version", backend.version().orElse(null));
      entry.put("place", backend.place());
      backend.capabilities().forEach(c -> entry.withArray("capabilities").add(c.name()));
      backend.jars().forEach(entry.withArray("jars")::add);
      backend.problems().forEach(entry.withArray("problems")::add);
    }
    InstalledBackends.warnings().forEach(warning -> object.withArray("warnings").add(warning));
    return Json.toLine(object);
  }
}
