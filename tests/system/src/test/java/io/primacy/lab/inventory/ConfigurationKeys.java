package io.primacy.lab.inventory;

import static java.util.stream.Collectors.joining;

import io.primacy.election.node.Commands;
import io.primacy.election.node.Commands.Answer;
import io.primacy.election.node.backends.InstalledBackends;
import io.primacy.election.node.console.Json;
import io.primacy.election.service.health.internal.CheckConfig;
import io.primacy.election.spi.ElectionProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * The settings of a configuration file and of Spring Boot.
 *
 * <p>No list of all settings exists in the code: each section of the file reads its own. But the
 * error for an unknown key lists the known ones, so a file with an unknown key in each section
 * makes a command list all of them.
 */
final class ConfigurationKeys {

  private static final String UNKNOWN = "zzzzzzzz";

  private static final Pattern KNOWN =
      Pattern.compile(
          "(?:\\S+: )?(?<section>\\S*?)\\.?"
              + UNKNOWN
              + " is not a setting\\. There are: (?<all>.+)\\.");
  private static final Pattern MISSING =
      Pattern.compile("(?:\\S+: )?(?<section>\\S+)\\.(?<name>[^.\\s]+) is missing .*");

  private static final String FILE =
      """
      primacy {
        UNKNOWN = 1
        election { UNKNOWN = 1, provider = PROVIDER, PROVIDER.UNKNOWN = 1 }
        election.move-from { UNKNOWN = 1, provider = PROVIDER }
        elections = [ { UNKNOWN = 1, failback.UNKNOWN = 1 } ]
        health { UNKNOWN = 1, checks { CHECKS } }
        database { UNKNOWN = 1, servers.SERVER.UNKNOWN = 1 }
        lifecycle.UNKNOWN = 1
        watchdog.UNKNOWN = 1
        statistics.UNKNOWN = 1
        http.UNKNOWN = 1
        exec { UNKNOWN = 1, ready.UNKNOWN = 1, alive { type = ALIVE, UNKNOWN = 1 } }
      }
      """;

  private ConfigurationKeys() {}

  /**
   * The settings of the node and of each installed store.
   *
   * @param directory for files
   */
  static Set<Entry> ofNode(Path directory) throws IOException {
    String checks =
        CheckConfig.types().stream()
            .map(type -> type.name() + " { type = " + type.name() + ", UNKNOWN = 1 }")
            .collect(joining(", "));
    Set<Entry> entries = new TreeSet<>();
    for (ElectionProvider provider : InstalledBackends.providers().available()) {
      Path file = directory.resolve(provider.name() + ".conf");
      for (String alive : List.of("http", "script")) {
        Files.writeString(
            file,
            FILE.replace("CHECKS", checks)
                .replace("ALIVE", alive)
                .replace("PROVIDER", provider.name())
                .replace("UNKNOWN", UNKNOWN));
        entries.addAll(listed(problems(file)));
      }
    }
    return entries;
  }

  /** The properties that the starter describes for development environments. */
  static Set<Entry> ofSpring(Path metadata) throws IOException {
    Set<Entry> entries = new TreeSet<>();
    for (JsonNode property : new ObjectMapper().readTree(metadata.toFile()).path("properties")) {
      String type = property.path("type").asString().replaceAll("\\w+\\.", "");
      entries.add(new Entry("Spring Boot", property.path("name").asString() + ": " + type));
    }
    return entries;
  }

  private static List<String> problems(Path file) {
    Answer answer = Commands.run("status", "--json", "--config", file.toString());
    List<String> problems = new ArrayList<>();
    Json.parse(answer.out())
        .ifPresent(error -> error.path("problems").forEach(each -> problems.add(each.asString())));
    return problems;
  }

  private static Set<Entry> listed(List<String> problems) {
    Set<Entry> required = new TreeSet<>();
    for (String problem : problems) {
      Matcher missing = MISSING.matcher(problem);
      if (missing.matches()) {
        required.add(new Entry(section(missing), missing.group("name")));
      }
    }
    Set<Entry> entries = new TreeSet<>();
    for (String problem : problems) {
      Matcher known = KNOWN.matcher(problem);
      if (known.matches()) {
        for (String name : List.of(known.group("all").split(", "))) {
          Entry entry = new Entry(section(known), name);
          entries.add(
              required.contains(entry) ? new Entry(entry.section(), "required " + name) : entry);
        }
      }
    }
    return entries;
  }

  private static String section(Matcher problem) {
    String section = problem.group("section").replace("[0]", "[]");
    return section.startsWith("election") ? "primacy." + section : section;
  }
}
