package io.primacy.lab;

import static java.util.Locale.ROOT;
import static java.util.stream.Collectors.joining;

import io.primacy.election.node.console.Json;
import io.primacy.election.node.console.Table;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import picocli.CommandLine.Help.Ansi;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The reports of the compatibility kit for several backends, side by side. The pages contain
 * nothing that depends on the load of the machine, so the same code always gives the same pages.
 */
final class TckComparison {

  private static final String NOT_RUN = "NOT_RUN";

  /** The stores in this repository that users cannot install. */
  private static final Set<String> EXAMPLES = Set.of("etcd", "simulated", "sqlite");

  private final List<KitReport> reports;
  private final Map<String, String> titles = new LinkedHashMap<>();

  TckComparison(List<KitReport> reports) {
    this.reports = reports.stream().sorted(Comparator.comparing(KitReport::provider)).toList();
    this.reports.forEach(
        report -> report.rules().forEach((id, rule) -> titles.putIfAbsent(id, rule.title())));
  }

  /** Whether there is a report, and all reports passed with the same rules. */
  boolean isPassed() {
    return !reports.isEmpty()
        && reports.stream()
            .allMatch(report -> report.isPassed() && report.rules().size() == titles.size());
  }

  /**
   * The text for a terminal: the backends, the rules that at least one did not pass, and what the
   * kit stretched or repeated.
   */
  String text(Ansi ansi) {
    Table backends =
        new Table("backend", "status", "passed#", "failed#", "not claimed#", "not run#");
    for (KitReport report : reports) {
      backends.row(
          report.provider(),
          report.status().toLowerCase(ROOT),
          Long.toString(report.count("PASSED")),
          Long.toString(report.count("FAILED")),
          Long.toString(report.count("NOT_CLAIMED")),
          Long.toString(titles.size() - report.rules().size() + report.count(NOT_RUN)));
    }
    StringBuilder text = new StringBuilder();
    text.append("Rules of the compatibility kit: ").append(titles.size()).append("%n".formatted());
    text.append(backends.render(ansi, 2));
    List<String> differing = titles.keySet().stream().filter(id -> !passedByAll(id)).toList();
    if (!differing.isEmpty()) {
      text.append("%nNot passed by all:%n".formatted());
      text.append(rules(differing).render(ansi, 2));
    }
    List<String> lenient = reports.stream().flatMap(report -> leniency(report).stream()).toList();
    if (!lenient.isEmpty()) {
      text.append("%nStretched or repeated:%n".formatted());
      lenient.forEach(line -> text.append(Table.wrapped("  " + line, 4)).append("%n".formatted()));
    }
    return text.toString();
  }

  /*
   * A busy machine stretches almost every rule, so stretched rules are counted rather than listed.
   */
  private static List<String> leniency(KitReport report) {
    List<String> lines = new ArrayList<>();
    Collection<KitReport.Rule> rules = report.rules().values();
    long stretched = rules.stream().filter(KitReport.Rule::isStretched).count();
    if (stretched > 0) {
      lines.add(
          "%s: %d of %d rules stretched, the lease by a factor of up to %s, time limits up to %s"
              .formatted(
                  report.provider(),
                  stretched,
                  rules.size(),
                  rules.stream().mapToDouble(KitReport.Rule::leaseFactor).max().orElseThrow(),
                  rules.stream().mapToDouble(KitReport.Rule::limitFactor).max().orElseThrow()));
    }
    report
        .rules()
        .forEach((id, rule) ->
            rule.repetitions()
                .forEach(
                    why -> lines.add(report.provider() + ": " + id + " repeated because " + why)));
    return lines;
  }

  /** A page with the tables of docs/vendors/results.md. */
  String markdown() {
    String stores =
        """
        # Results of the compatibility kit

        The compatibility kit tests every store against the %d rules of the [specification](../vendors/spec.md).
        A rule is *not claimed* if the store does not declare the capability that it needs, or if the
        store's test harness cannot inject the fault.

        `./primacy tck-report --markdown` generates this page, and the build fails if it contradicts
        the kit's reports.
        """
                .formatted(titles.size())
            + table(report -> !EXAMPLES.contains(report.provider()));
    if (reports.stream().map(KitReport::provider).noneMatch(EXAMPLES::contains)) {
      return stores;
    }
    return stores
        + """

        ## Examples

        These are not part of Primacy's packages, and are not meant for production. They serve as
        [examples for store authors](../vendors/write-a-store.md), or, in the case of `simulated`, for tests.
        """
        + table(report -> EXAMPLES.contains(report.provider()));
  }

  private String table(Predicate<KitReport> included) {
    return "\n| Store | Tested with | Result | Capabilities | Not claimed |\n|---|---|---|---|---|\n"
        + reports.stream().filter(included).map(TckComparison::row).collect(joining());
  }

  /** The line of a store on the page docs/vendors/results.md. */
  static String row(KitReport report) {
    long failed = report.count("FAILED");
    return "| %s | %s | %s: %d of %d%s | %s | %s |\n"
        .formatted(
            report.provider(),
            String.join("<br>", testedWith(report)),
            report.status().toLowerCase(ROOT),
            report.count("PASSED"),
            report.rules().size(),
            failed == 0 ? "" : " passed, " + failed + " failed",
            words(report.capabilities()),
            String.join("<br>", notClaimed(report)));
  }

  /** A separate page for each store, by provider, for vendors who publish their results. */
  Map<String, String> pages() {
    Map<String, String> pages = new TreeMap<>();
    for (KitReport report : reports) {
      StringBuilder text = new StringBuilder();
      text.append("# Compatibility of %s\n\n".formatted(report.provider()));
      testedWith(report).forEach(line -> text.append("* " + line + "\n"));
      notClaimed(report).forEach(line -> text.append("* not claimed, because " + line + "\n"));
      pages.put(report.provider(), text.toString());
    }
    return pages;
  }

  /** The servers and libraries of a run. */
  static List<String> testedWith(KitReport report) {
    return report.about().entrySet().stream()
        .map(entry -> entry.getKey() + ": " + entry.getValue())
        .toList();
  }

  /** One line for each reason why rules are not claimed. */
  static List<String> notClaimed(KitReport report) {
    return reasons(report).entrySet().stream()
        .map(reason -> reason.getKey() + ": " + withTheirRules(reason.getValue()))
        .toList();
  }

  private static String withTheirRules(Map<String, List<String>> rulesByName) {
    return rulesByName.entrySet().stream()
        .map(
            name -> words(List.of(name.getKey())) + " (" + String.join(", ", name.getValue()) + ")")
        .collect(joining(", "));
  }

  /**
   * The rules that are not claimed, by reason and by the missing capability or fault, which is the
   * last word of the reason. A rule can have several reasons.
   */
  private static Map<String, Map<String, List<String>>> reasons(KitReport report) {
    Map<String, Map<String, List<String>>> reasons = new TreeMap<>();
    report
        .rules()
        .forEach((id, rule) -> {
          if (rule.verdict().equals("NOT_CLAIMED")) {
            for (String reason : rule.detail().split("; ", -1)) {
              int last = reason.lastIndexOf(' ') + 1;
              reasons
                  .computeIfAbsent(reason.substring(0, last).strip(), r -> new TreeMap<>())
                  .computeIfAbsent(reason.substring(last), name -> new ArrayList<>())
                  .add(id);
            }
          }
        });
    return reasons;
  }

  /** The comparison as one JSON object. */
  String json() {
    ObjectNode object = Json.object();
    object.put("passed", isPassed()).put("rules", titles.size());
    var list = object.putArray("backends");
    for (KitReport report : reports) {
      ObjectNode one = list.addObject();
      one.put("provider", report.provider()).put("status", report.status());
      ObjectNode verdicts = one.putObject("verdicts");
      titles.keySet().forEach(id -> verdicts.put(id, raw(report, id)));
      report.rules().forEach((id, rule) -> addLeniency(one, id, rule));
    }
    return Json.toLine(object);
  }

  private static void addLeniency(ObjectNode backend, String id, KitReport.Rule rule) {
    if (rule.isStretched()) {
      backend
          .withObjectProperty("stretched")
          .putObject(id)
          .put("lease_factor", rule.leaseFactor())
          .put("limit_factor", rule.limitFactor());
    }
    rule.repetitions()
        .forEach(why -> backend.withObjectProperty("repeated").withArrayProperty(id).add(why));
  }

  private Table rules(List<String> ids) {
    String[] headings = new String[reports.size() + 1];
    headings[0] = "rule";
    for (int i = 0; i < reports.size(); i++) {
      headings[i + 1] = reports.get(i).provider();
    }
    Table table = new Table(headings);
    for (String id : ids) {
      String[] cells = new String[headings.length];
      cells[0] = id;
      for (int i = 0; i < reports.size(); i++) {
        cells[i + 1] = verdict(reports.get(i), id);
      }
      table.row(cells);
    }
    return table;
  }

  private boolean passedByAll(String id) {
    return reports.stream().allMatch(report -> raw(report, id).equals("PASSED"));
  }

  private static String words(List<String> capabilities) {
    return capabilities.stream()
        .map(capability -> capability.toLowerCase(ROOT).replace('_', ' '))
        .collect(joining(", "));
  }

  private static String raw(KitReport report, String id) {
    KitReport.Rule rule = report.rules().get(id);
    return rule == null ? NOT_RUN : rule.verdict();
  }

  private static String verdict(KitReport report, String id) {
    return switch (raw(report, id)) {
      case "PASSED" -> "yes";
      case "NOT_CLAIMED" -> "not claimed";
      case "FAILED" -> "FAILED";
      case "INCONCLUSIVE" -> "inconclusive";
      default -> "not run";
    };
  }

  /**
   * The report of one run of the compatibility kit.
   *
   * @param provider the tested backend
   * @param status PASSED, FAILED, INCONCLUSIVE or PARTIAL
   * @param capabilities the capabilities that the provider declares
   * @param about versions and other properties of the run
   * @param rules the rules by number, in the order of the kit
   */
  record KitReport(
      String provider,
      String status,
      List<String> capabilities,
      Map<String, String> about,
      Map<String, Rule> rules) {

    /**
     * A rule of the kit and its result.
     *
     * @param leaseFactor how much the kit stretched the lease of the harness; 1 if it did not
     * @param limitFactor the same for the time limits
     * @param repetitions the reason for each attempt after the first
     */
    record Rule(
        String title,
        String verdict,
        String detail,
        double leaseFactor,
        double limitFactor,
        List<String> repetitions) {

      boolean isStretched() {
        return leaseFactor > 1 || limitFactor > 1;
      }
    }

    /** Whether the backend passed all rules that apply to it. */
    boolean isPassed() {
      return status.equals("PASSED");
    }

    /** The number of rules with this result. */
    long count(String verdict) {
      return rules.values().stream().filter(rule -> rule.verdict().equals(verdict)).count();
    }

    /**
     * Reads the JSON that the kit writes.
     *
     * @throws IOException if the file cannot be read or is not such a report
     */
    static KitReport read(Path file) throws IOException {
      JsonNode json =
          Json.parse(Files.readString(file))
              .filter(node -> node.path("rules").isArray() && node.path("status").isString())
              .orElseThrow(() ->
                  new IOException(
                      file + " is not a report of the compatibility kit. Run the kit again."));
      Map<String, Rule> rules = new LinkedHashMap<>();
      for (JsonNode rule : json.path("rules")) {
        rules.put(
            rule.path("id").asString(),
            new Rule(
                rule.path("title").asString(),
                rule.path("verdict").asString(),
                rule.path("detail").asString(),
                rule.path("leaseFactor").asDouble(),
                rule.path("limitFactor").asDouble(),
                elements(rule.path("repetitions"))));
      }
      return new KitReport(
          json.path("provider").asString(),
          json.path("status").asString(),
          elements(json.path("capabilities")),
          texts(json.path("about")),
          rules);
    }

    private static List<String> elements(JsonNode array) {
      List<String> texts = new ArrayList<>();
      array.forEach(element -> texts.add(element.asString()));
      return texts;
    }

    private static Map<String, String> texts(JsonNode object) {
      Map<String, String> texts = new TreeMap<>();
      object.properties().forEach(e -> texts.put(e.getKey(), e.getValue().asString()));
      return texts;
    }
  }
}
