package io.primacy.election.node.backends;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import io.primacy.election.spi.ElectionProvider;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Detects several versions of a store or a library in one backend folder, which is the result of
 * copying a new folder over an old one. The class loader then uses the jar whose name sorts first,
 * usually the old version.
 */
final class DuplicateJars {

  private static final String SERVICE = "META-INF/services/" + ElectionProvider.class.getName();
  private static final int MAX_SERVICE_BYTES = 64 * 1024;
  private static final Pattern VERSION = Pattern.compile("(-\\d.*)?\\.jar$");

  private DuplicateJars() {}

  /**
   * Returns a warning for each set of jars that contain the same code.
   *
   * @param jars the jars of one folder, in the order in which they are searched
   * @param withProviders the subset of {@code jars} that may register a provider
   */
  static List<String> warnings(List<Path> jars, List<Path> withProviders) {
    List<String> names = jars.stream().map(DuplicateJars::withoutVersion).toList();
    Map<String, Set<Path>> jarsByType = new LinkedHashMap<>();
    for (Path jar : jars) {
      String name = withoutVersion(jar);
      // Jars with the same name count as duplicates only if they share a class, because unrelated
      // libraries use names such as "annotations".
      boolean sharesName = names.indexOf(name) != names.lastIndexOf(name);
      if (sharesName || withProviders.contains(jar)) {
        for (String type : types(jar, sharesName)) {
          jarsByType.computeIfAbsent(type, _ -> new LinkedHashSet<>()).add(jar);
        }
      }
    }
    return jarsByType.values().stream()
        .filter(copies -> copies.size() > 1)
        .distinct()
        .map(copies -> warning(List.copyOf(copies)))
        .toList();
  }

  private static String withoutVersion(Path jar) {
    return VERSION.matcher(jar.getFileName().toString()).replaceFirst("");
  }

  /* Returns the providers that a jar registers, and optionally all its classes. */
  private static List<String> types(Path jar, boolean includeClasses) {
    List<String> types = new ArrayList<>();
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      ZipEntry service = zip.getEntry(SERVICE);
      if (service != null) {
        try (InputStream in = zip.getInputStream(service)) {
          new String(in.readNBytes(MAX_SERVICE_BYTES), UTF_8)
              .lines()
              .map(line -> line.split("#", -1)[0].strip())
              .filter(line -> !line.isEmpty())
              .forEach(types::add);
        }
      }
      if (includeClasses) {
        zip.stream()
            .map(ZipEntry::getName)
            .filter(name -> name.endsWith(".class") && !name.endsWith("-info.class"))
            .forEach(types::add);
      }
      return List.copyOf(types);
    } catch (IOException unreadable) { // The class loader skips this jar too.
      return List.of();
    }
  }

  private static String warning(List<Path> copies) {
    Path used = copies.get(0);
    return "%s contains several versions of the same code: %s. Primacy uses %s, the first by name. Replace the whole folder when you upgrade a store."
        .formatted(
            used.getParent(),
            copies.stream().map(jar -> jar.getFileName().toString()).collect(joining(" and ")),
            used.getFileName());
  }
}
