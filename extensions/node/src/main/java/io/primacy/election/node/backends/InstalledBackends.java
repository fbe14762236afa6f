package io.primacy.election.node.backends;

import io.primacy.election.Providers;
import io.primacy.election.spi.Capability;
import io.primacy.election.spi.ElectionProvider;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.lang.ref.WeakReference;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the backends that this program can use. The system property {@value #DIRECTORIES} contains
 * a list of directories, and each folder in them is a backend. Without the property, the backends
 * are on the class path.
 *
 * <p>A folder contains the jar of a backend and all jars that it needs. It has its own class
 * loader, which shares only the JDK, the API, the SPI, our shared helpers and SLF4J with the
 * program. So two backends can need different versions of the same library. If a folder's jars are
 * also on the class path, the application class loader loads them instead, which makes startup
 * faster.
 */
public final class InstalledBackends {

  /** The system property with the directories, separated as in a class path. */
  public static final String DIRECTORIES = "primacy.backends";

  /** The packages that election-api exports. */
  static final Set<String> SHARED_PACKAGES =
      Set.of(
          "io.primacy.election",
          "io.primacy.election.internal.admin",
          "io.primacy.election.internal.stores",
          "io.primacy.election.internal.text",
          "io.primacy.election.spi",
          "io.primacy.election.spi.embedded",
          "io.primacy.election.spi.jdbc",
          "io.primacy.election.spi.jdbc.internal");

  private static final String CLASS_PATH = "the class path";

  /*
   * Cached, because a second loader would duplicate the libraries with their buffers and threads.
   * The references are weak, because a node uses only one backend. Guarded by itself.
   */
  private static final Map<BackendFolder, WeakReference<ClassLoader>> LOADERS = new HashMap<>();

  /*
   * The folders whose warnings have been logged. A node asks for the providers at every reload, but
   * should warn only once.
   */
  private static final Set<BackendFolder> CHECKED_FOLDERS = ConcurrentHashMap.newKeySet();

  /**
   * A backend, or a folder that should contain one but does not.
   *
   * @param name the name in {@code election.provider}; empty if the folder contains no provider
   * @param version the version in the manifest of its jar
   * @param place the folder, or "the class path"
   * @param jars the names of its jars
   * @param problems why the backend cannot be used
   */
  public record Found(
      Optional<String> name,
      Optional<String> version,
      Set<Capability> capabilities,
      String place,
      List<String> jars,
      List<String> problems) {}

  private InstalledBackends() {}

  /**
   * Returns the providers of all backends, and logs any {@link #warnings} that were not logged yet.
   */
  public static Providers providers() {
    folders()
        .filter(CHECKED_FOLDERS::add)
        .flatMap(folder -> folder.warnings().stream())
        .forEach(
            text -> System.getLogger(InstalledBackends.class.getName()).log(Level.WARNING, text));
    return directories().isEmpty()
        ? Providers.onClassPath()
        : Providers.in(
            "a folder of its own in " + describeSearchPath(),
            folders().map(BackendFolder::loader).toList());
  }

  /** Describes all backends, in the order of folders and names. */
  public static List<Found> list() {
    return directories().isEmpty()
        ? describeProviders(Providers.onClassPath(), CLASS_PATH, List.of())
        : folders().flatMap(InstalledBackends::in).toList();
  }

  /**
   * Returns the problems that do not keep a backend from loading: two versions of a jar in its
   * folder.
   */
  public static List<String> warnings() {
    return folders().flatMap(folder -> folder.warnings().stream()).toList();
  }

  /** Describes the searched directories. */
  public static String describeSearchPath() {
    List<String> names = directories().stream().map(Path::toString).toList();
    return names.isEmpty() ? CLASS_PATH : String.join(" or ", names);
  }

  /**
   * Returns the jars of a backend, for example to run the server that one of its libraries
   * contains.
   */
  public static List<Path> jarsOf(String name) {
    return folders()
        .filter(folder -> in(folder).anyMatch(found -> found.name().equals(Optional.of(name))))
        .flatMap(folder -> folder.jars().stream())
        .toList();
  }

  /** Returns the Java options with which another process finds and can use the same backends. */
  public static List<String> jvmOptions() {
    List<String> options = new ArrayList<>();
    // Java would warn about Netty's native code, and about the serializer of Atomix.
    options.add("--enable-native-access=ALL-UNNAMED");
    options.add("--sun-misc-unsafe-memory-access=allow");
    // Atomix reads private fields of classes in these packages, see docs/stores/atomix.md.
    for (String packageName : List.of("java.util", "java.util.concurrent.atomic")) {
      options.addAll(List.of("--add-opens", "java.base/" + packageName + "=ALL-UNNAMED"));
    }
    String value = System.getProperty(DIRECTORIES, "");
    if (!value.isBlank()) {
      options.add("-D" + DIRECTORIES + "=" + value);
    }
    return options;
  }

  private static Stream<BackendFolder> folders() {
    return directories().stream().flatMap(directory -> BackendFolder.in(directory).stream());
  }

  /** Returns the directories to search, or an empty list if the backends are on the class path. */
  public static List<Path> directories() {
    String value = System.getProperty(DIRECTORIES, "");
    return Stream.of(value.split(File.pathSeparator))
        .filter(name -> !name.isBlank())
        .map(Path::of)
        .toList();
  }

  private static Stream<Found> in(BackendFolder folder) {
    List<String> jars = folder.jars().stream().map(jar -> jar.getFileName().toString()).toList();
    String place = folder.place().toString();
    return describeProviders(Providers.in(place, List.of(folder.loader())), place, jars).stream();
  }

  private static List<Found> describeProviders(
      Providers providers, String place, List<String> jars) {
    List<Found> found = new ArrayList<>();
    for (ElectionProvider provider : providers.available()) {
      Package pack = provider.getClass().getPackage();
      Set<Capability> capabilities = new TreeSet<>(provider.capabilities());
      found.add(
          new Found(
              Optional.of(provider.name()),
              Optional.ofNullable(pack.getImplementationVersion()),
              capabilities,
              place,
              jars,
              List.of()));
    }
    if (found.isEmpty() || !providers.broken().isEmpty()) {
      List<String> problems =
          providers.broken().isEmpty()
              ? List.of("No provider is registered in its jars.")
              : providers.broken();
      found.add(new Found(Optional.empty(), Optional.empty(), Set.of(), place, jars, problems));
    }
    return found;
  }

  /**
   * A folder with the jar of a backend and the jars that it needs.
   *
   * @param place the folder
   * @param jars its jars, sorted by name
   */
  private record BackendFolder(Path place, List<Path> jars) {

    /**
     * In a release, only jars with this prefix contain providers. Opening the others would take
     * time.
     */
    private static final String PRIMACY_JAR_PREFIX = "primacy-";

    /** Returns the folders in a directory, sorted by name, or none if there is no directory. */
    static List<BackendFolder> in(Path directory) {
      return list(directory).stream()
          .filter(Files::isDirectory)
          .map(folder -> new BackendFolder(folder, jars(folder)))
          .toList();
    }

    /**
     * Returns the class loader for these jars, which also sees the classes shared with this
     * program.
     */
    ClassLoader loader() {
      synchronized (LOADERS) {
        WeakReference<ClassLoader> cached = LOADERS.get(this);
        ClassLoader loader = cached == null ? null : cached.get();
        if (loader == null) {
          loader = newLoader();
          LOADERS.put(this, new WeakReference<>(loader));
        }
        return loader;
      }
    }

    List<String> warnings() {
      String prefix = isOnClassPath() ? PRIMACY_JAR_PREFIX : "";
      return DuplicateJars.warnings(
          jars,
          jars.stream().filter(jar -> jar.getFileName().toString().startsWith(prefix)).toList());
    }

    private ClassLoader newLoader() {
      String name = "backend-" + place.getFileName();
      ClassLoader appLoader = BackendFolder.class.getClassLoader();
      return isOnClassPath()
          ? new OnClassPath(name, urls(jar -> jar.startsWith(PRIMACY_JAR_PREFIX)), appLoader)
          : new URLClassLoader(name, urls(jar -> true), new SharedClasses(appLoader));
    }

    private URL[] urls(Predicate<String> byName) {
      return jars.stream()
          .filter(jar -> byName.test(jar.getFileName().toString()))
          .map(BackendFolder::url)
          .toArray(URL[]::new);
    }

    private boolean isOnClassPath() {
      String classPath = System.getProperty("java.class.path", "");
      return !jars.isEmpty()
          && List.of(classPath.split(File.pathSeparator))
              .containsAll(jars.stream().map(Path::toString).toList());
    }

    private static List<Path> jars(Path folder) {
      return list(folder).stream().filter(file -> file.toString().endsWith(".jar")).toList();
    }

    private static List<Path> list(Path directory) {
      if (!Files.isDirectory(directory)) {
        return List.of();
      }
      try (Stream<Path> files = Files.list(directory)) {
        return files.sorted().toList();
      } catch (IOException e) {
        throw new UncheckedIOException("The folder " + directory + " cannot be listed", e);
      }
    }

    private static URL url(Path jar) {
      try {
        return jar.toUri().toURL();
      } catch (MalformedURLException e) {
        throw new IllegalStateException("a file without a URL: " + jar, e);
      }
    }
  }

  /**
   * Looks for providers only in one folder, while the application class loader loads the classes.
   */
  private static final class OnClassPath extends URLClassLoader {

    OnClassPath(String name, URL[] urls, ClassLoader appLoader) {
      super(name, urls, appLoader);
    }

    @Override
    public Enumeration<URL> getResources(String name) throws IOException {
      return findResources(name);
    }
  }

  /**
   * Lets a backend see only the JDK, the API, the SPI and SLF4J, so that the node's libraries never
   * shadow the backend's own versions.
   */
  private static final class SharedClasses extends ClassLoader {

    /* Shared, so that backends write to this program's log. */
    private static final String LOGGING = "org.slf4j";

    private final ClassLoader appLoader;

    SharedClasses(ClassLoader appLoader) {
      super("shared", ClassLoader.getPlatformClassLoader());
      this.appLoader = appLoader;
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
      int dot = name.lastIndexOf('.');
      String pack = dot < 0 ? "" : name.substring(0, dot);
      if (SHARED_PACKAGES.contains(pack)
          || pack.equals(LOGGING)
          || pack.startsWith(LOGGING + ".")) {
        return appLoader.loadClass(name);
      }
      throw new ClassNotFoundException(name);
    }

    @Override
    protected @Nullable URL findResource(String name) {
      return null;
    }

    @Override
    protected Enumeration<URL> findResources(String name) throws IOException {
      return Collections.emptyEnumeration();
    }
  }
}
