package io.primacy.election.tck.internal.report;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the rules from the kit's copy of {@code docs/vendors/spec.md}, and the known mutants from
 * the resource {@code mutants.txt}. A mutant is an implementation with a deliberate defect, which
 * tests the kit itself.
 */
public final class Specification {

  private static final Pattern RULE_HEADING = Pattern.compile("\\*\\*([A-Z]+-\\d+): (.+)\\*\\*.*");
  private static final Pattern MUTANT_LINE = Pattern.compile("([^#].*): ([A-Z]+-\\d.*)");
  private static final String REASON_PREFIX = "Why: ";
  private static final String CHECK_PREFIX = "Check: ";

  /* The resources are read only once, because the report is written after every rule. */
  private static final Map<String, RuleText> RULES = rules(readResource("spec.md"));
  private static final String VERSION = readResource("version.txt").get(0);
  private static final List<KnownMutant> MUTANTS = mutants(readResource("mutants.txt"));

  private Specification() {}

  /**
   * The text of a rule, in Markdown.
   *
   * @param requirement what the backend must do
   * @param reason why Primacy needs this
   * @param check what to check in the store if the rule fails; empty for election rules
   */
  public record RuleText(
      String id, String title, String requirement, String reason, String check) {}

  /**
   * A defect that the kit detects. The tests of the kit prove that exactly the listed rules fail.
   */
  public record KnownMutant(String name, List<String> detectedBy) {}

  /** Returns all rules by id, in the order of the document. */
  public static Map<String, RuleText> rules() {
    return RULES;
  }

  /**
   * Parses the specification. A reason given under a section's title applies to each of its rules
   * that has no reason of its own.
   */
  public static Map<String, RuleText> rules(List<String> lines) {
    Map<String, RuleText> rules = new LinkedHashMap<>();
    String sectionReason = "";
    for (String paragraph : String.join("\n", lines).strip().split("\n\n+", -1)) {
      List<String> parts = paragraph.lines().toList();
      Matcher rule = RULE_HEADING.matcher(parts.get(0));
      if (!rule.matches()) {
        sectionReason = parseRule("", "", parts, "").reason();
        continue;
      }
      List<String> body = parts.subList(1, parts.size());
      RuleText text = parseRule(rule.group(1), rule.group(2), body, sectionReason);
      if (rules.put(text.id(), text) != null) {
        throw new IllegalArgumentException("spec.md contains " + text.id() + " twice");
      }
    }
    return rules;
  }

  /**
   * Returns the version of Primacy and this kit. It comes from a resource, because the manifest
   * exists only in a jar.
   */
  public static String kitVersion() {
    return VERSION;
  }

  /** Parses a rule. Its title is the first sentence of its requirement. */
  private static RuleText parseRule(
      String id, String title, List<String> lines, String sectionReason) {
    StringBuilder requirement = new StringBuilder(title).append('.');
    StringBuilder reason = new StringBuilder();
    StringBuilder check = new StringBuilder();
    StringBuilder part = requirement;
    for (String line : lines) {
      part = line.startsWith(REASON_PREFIX) ? reason : line.startsWith(CHECK_PREFIX) ? check : part;
      part.append(part.isEmpty() ? "" : " ").append(line);
    }
    return new RuleText(
        id,
        title,
        requirement.toString(),
        reason.isEmpty() ? sectionReason : reason.substring(REASON_PREFIX.length()),
        check.isEmpty() ? "" : check.substring(CHECK_PREFIX.length()));
  }

  public static List<KnownMutant> mutants() {
    return MUTANTS;
  }

  static List<KnownMutant> mutants(List<String> lines) {
    List<KnownMutant> mutants = new ArrayList<>();
    for (String line : lines) {
      Matcher row = MUTANT_LINE.matcher(line);
      if (row.matches()) {
        mutants.add(new KnownMutant(row.group(1), List.of(row.group(2).split(", ", -1))));
      }
    }
    return mutants;
  }

  private static List<String> readResource(String document) {
    try (InputStream in =
        Specification.class.getResourceAsStream("/io/primacy/election/tck/" + document)) {
      if (in == null) {
        throw new IllegalStateException("The jar of the kit does not contain " + document);
      }
      return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
    } catch (IOException e) {
      throw new UncheckedIOException("The jar of the kit is damaged: " + document, e);
    }
  }
}
