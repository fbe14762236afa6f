package io.primacy.lab.inventory;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.module.ModuleDescriptor;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The public types of a module with their public and protected members, as the JDK's {@code javap}
 * shows them. If the module has a descriptor, only those of its exported packages.
 */
final class PublicTypes {

  private static final Pattern TYPE =
      Pattern.compile(
          "public (?<restriction>final |abstract )?(?<kind>class|interface)"
              + " (?<name>[\\w.$]+)(?<parents>.*) \\{");

  /* Every enum and every object has these. */
  private static final Pattern INHERITED =
      Pattern.compile(
          "(?:final )?(?:String toString|int hashCode|boolean equals)\\(.*"
              + "|static (?<type>\\S+) valueOf\\(String\\)|static \\S+\\[\\] values\\(\\)");

  private static final Pattern PACKAGES = Pattern.compile("\\b(?:[a-z]\\w*\\.)+(?=[A-Z])");

  private static final String PROVIDERS =
      "META-INF/services/io.primacy.election.spi.ElectionProvider";

  private PublicTypes() {}

  /**
   * Reads compiled classes.
   *
   * @param classes the folder of the module's classes
   */
  static Set<Entry> of(Path classes) throws IOException {
    Set<Entry> entries = new TreeSet<>();
    Set<String> types = new TreeSet<>();
    String type = "";
    for (String line : javap(files(classes)).lines().toList()) {
      Matcher head = TYPE.matcher(line);
      if (head.matches()) {
        type = head.group("name").replace('$', '.');
        types.add(type);
        String kind = parent(head.group("parents"), head.group("kind"));
        String restriction = head.group("restriction");
        boolean isClass = kind.equals("class");
        entries.add(new Entry(type, (isClass && restriction != null ? restriction : "") + kind));
        for (String parent : parents(head.group("parents"))) {
          entries.add(new Entry(type, "is " + parent));
        }
      } else if (line.startsWith("  ") && !type.isEmpty()) {
        String member = member(line.strip(), type);
        if (!INHERITED.matcher(member).matches()) {
          entries.add(new Entry(type, member));
        }
      } else {
        type = ""; // Another type, which is not public.
      }
    }
    // A public type in one that is not public cannot be used.
    entries.removeIf(entry -> !isReachable(entry.section(), types));
    // Applications use only the provider of a store. Libraries create its other public types.
    Path providers = classes.resolve(PROVIDERS);
    if (Files.exists(providers)) {
      List<String> names = Files.readAllLines(providers);
      entries.removeIf(entry -> !names.contains(entry.section()));
    }
    return entries;
  }

  private static boolean isReachable(String type, Set<String> types) {
    String outer = type.substring(0, type.lastIndexOf('.'));
    boolean isNested = Character.isUpperCase(outer.charAt(outer.lastIndexOf('.') + 1));
    return types.contains(type) && (!isNested || isReachable(outer, types));
  }

  private static String parent(String parents, String kind) {
    return parents.startsWith(" extends java.lang.Record")
        ? "record"
        : parents.startsWith(" extends java.lang.Enum<")
            ? "enum"
            : parents.contains("java.lang.annotation.Annotation") ? "annotation" : kind;
  }

  /* Commas also separate type arguments. */
  private static List<String> parents(String text) {
    List<String> parents = new ArrayList<>();
    int depth = 0;
    StringBuilder parent = new StringBuilder();
    String list = text.replaceFirst("^<.*?>(?= extends| implements|$)", "");
    for (char c : (list.replaceAll(" (?:extends|implements) ", ",") + ",").toCharArray()) {
      depth += c == '<' ? 1 : c == '>' ? -1 : 0;
      if (c == ',' && depth == 0) {
        parents.add(simple(parent.toString()));
        parent.setLength(0);
      } else {
        parent.append(c);
      }
    }
    parents.removeIf(each -> each.isBlank() || each.matches("Record|Enum<.*|Annotation"));
    return parents;
  }

  private static String member(String line, String type) {
    String member = line.replaceFirst(";$", "").replaceFirst("^public ", "");
    member = member.replaceFirst("\\b(?:synchronized|native|default|transient|volatile) ", "");
    if (!member.contains("(")) {
      member = member.replaceFirst("\\bfinal ", ""); // Nobody writes to fields.
    }
    member = member.replaceFirst("^protected (abstract|final) ", "$1 protected ");
    member = simple(member);
    if (member.equals("static " + simple(type) + " " + member.replaceFirst(".* ", ""))) {
      return member.replaceFirst(".* ", ""); // For example a constant of an enum.
    }
    String constructor = type.substring(type.lastIndexOf('.') + 1);
    return member.replaceFirst("^(protected )?(?:\\w+\\.)*" + constructor + "\\(", "$1new(");
  }

  /* The names of all types are unambiguous without their packages. */
  private static String simple(String text) {
    return PACKAGES.matcher(text.replace('$', '.')).replaceAll("").replace(", ", ",").strip();
  }

  private static String javap(List<Path> files) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text);
    List<String> arguments = new ArrayList<>(List.of("-protected", "-constants"));
    files.forEach(file -> arguments.add(file.toString()));
    int code =
        ToolProvider.findFirst("javap")
            .orElseThrow(() -> new IllegalStateException("this Java has no javap: use a JDK"))
            .run(out, out, arguments.toArray(String[]::new));
    if (code != 0) {
      throw new IllegalStateException("javap: " + text);
    }
    return text.toString();
  }

  private static List<Path> files(Path classes) throws IOException {
    Set<Path> exported = exported(classes);
    try (Stream<Path> all = Files.walk(classes)) {
      List<Path> found =
          all.filter(file -> file.toString().endsWith(".class"))
              .filter(file -> !file.toString().matches(".*(-info|\\$\\d\\w*)\\.class"))
              .filter(file -> exported.isEmpty() || exported.contains(file.getParent()))
              .sorted()
              .toList();
      if (found.isEmpty()) {
        throw new IllegalStateException(classes + " has no classes: build this module first");
      }
      return found;
    }
  }

  private static Set<Path> exported(Path classes) throws IOException {
    Path descriptor = classes.resolve("module-info.class");
    if (!Files.exists(descriptor)) {
      return Set.of();
    }
    try (InputStream in = Files.newInputStream(descriptor)) {
      return ModuleDescriptor.read(in).exports().stream()
          .filter(export -> !export.isQualified())
          .map(export -> classes.resolve(export.source().replace('.', '/')))
          .collect(Collectors.toSet());
    }
  }
}
