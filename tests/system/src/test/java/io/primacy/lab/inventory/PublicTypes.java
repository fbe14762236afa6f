package io.primacy.lab.inventory;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.lang.module.ModuleDescriptor;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The public types of a module with their public and protected members, found by reflection. If the
 * module has a descriptor, only those of its exported packages. Internal packages are not promised.
 */
final class PublicTypes {

  private static final String PROVIDERS =
      "META-INF/services/io.primacy.election.spi.ElectionProvider";

  private PublicTypes() {}

  /**
   * Reads compiled classes.
   *
   * @param target the module's build directory
   */
  static Set<Entry> of(Path target) throws IOException, ReflectiveOperationException {
    Set<Entry> entries = new TreeSet<>();
    try (URLClassLoader loader = loader(target)) {
      for (String name : classNames(target.resolve("classes"))) {
        Class<?> type = Class.forName(name, false, loader);
        if (isAccessible(type)) {
          for (String line : Declarations.of(type)) {
            entries.add(new Entry(type.getCanonicalName(), line));
          }
        }
      }
    }
    return entries;
  }

  /* A public type inside one that is not public cannot be used. */
  private static boolean isAccessible(Class<?> type) {
    Class<?> outer = type.getEnclosingClass();
    return Declarations.isVisible(type.getModifiers()) && (outer == null || isAccessible(outer));
  }

  /*
   * Reflection loads the types in signatures. The starter lists its libraries in a file, a store has
   * them in its folder, and those of the other modules are on the class path of the tests.
   */
  private static URLClassLoader loader(Path target) throws IOException {
    List<Path> classPath = new ArrayList<>(List.of(target.resolve("classes")));
    ClassLoader parent = PublicTypes.class.getClassLoader();
    Path listed = target.resolve("compile-class-path.txt");
    if (Files.exists(listed)) {
      Stream.of(Files.readString(listed).split(File.pathSeparator))
          .forEach(entry -> classPath.add(Path.of(entry)));
      parent = ClassLoader.getPlatformClassLoader();
    } else if (Files.isDirectory(target.resolve("backend"))) {
      try (Stream<Path> jars = Files.list(target.resolve("backend"))) {
        jars.forEach(classPath::add);
      }
    }
    List<URL> urls = new ArrayList<>();
    for (Path entry : classPath) {
      urls.add(entry.toUri().toURL());
    }
    return new URLClassLoader(urls.toArray(URL[]::new), parent);
  }

  private static List<String> classNames(Path classes) throws IOException {
    // Applications use only the provider of a store. Libraries create its other public types.
    if (Files.exists(classes.resolve(PROVIDERS))) {
      return Files.readAllLines(classes.resolve(PROVIDERS));
    }
    Set<Path> exported = exported(classes);
    try (Stream<Path> all = Files.walk(classes)) {
      List<String> names =
          all.filter(file -> exported.isEmpty() || exported.contains(file.getParent()))
              .map(file -> classes.relativize(file).toString())
              .filter(file -> file.endsWith(".class") && !file.endsWith("-info.class"))
              .map(file -> file.replaceFirst("\\.class$", "").replace(File.separatorChar, '.'))
              .toList();
      if (names.isEmpty()) {
        throw new IllegalStateException(classes + " has no classes: build this module first");
      }
      return names.stream().filter(name -> !name.contains(".internal.")).toList();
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
