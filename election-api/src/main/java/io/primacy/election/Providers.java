package io.primacy.election;

import static java.util.Locale.ROOT;
import static java.util.Objects.requireNonNull;

import io.primacy.election.core.store.SpiLinkage;
import io.primacy.election.internal.admin.ProviderNames;
import io.primacy.election.internal.text.Nearest;
import io.primacy.election.spi.ElectionProvider;
import java.net.URL;
import java.security.CodeSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.TreeSet;

/**
 * The installed {@link ElectionProvider}s, each of which opens one kind of store. Immutable: the
 * search runs only once. A provider that fails to load does not affect the others, see {@link
 * #broken}.
 */
public final class Providers {

  private static final String CLASS_PATH = "the class path";

  /* The Maven artifact of each provider that ships with Primacy, for error messages. */
  private static final Map<String, String> ARTIFACTS =
      Map.of(
          "zookeeper", "primacy-election-zookeeper",
          "postgres", "primacy-election-postgres",
          "mysql", "primacy-election-mysql",
          "kubernetes", "primacy-election-kubernetes",
          "atomix", "primacy-election-atomix",
          "raft", "primacy-election-raft");

  private final List<ElectionProvider> found = new ArrayList<>();
  private final List<String> broken = new ArrayList<>();
  // The error message for each provider that was built for an incompatible SPI, by provider name.
  private final Map<String, String> incompatible = new HashMap<>();
  private final String place;

  private Providers(String place, Collection<ClassLoader> loaders) {
    this.place = place;
    for (ClassLoader loader : loaders) {
      load(ServiceLoader.load(ElectionProvider.class, loader));
    }
    found.sort(Comparator.comparing(ElectionProvider::name));
  }

  /**
   * Returns the providers of this thread's context class loader, plus any providers with other
   * names that this library's class loader sees.
   */
  public static Providers onClassPath() {
    ClassLoader libraryLoader = Providers.class.getClassLoader();
    ClassLoader context = Thread.currentThread().getContextClassLoader();
    Providers providers = in(CLASS_PATH, List.of(context != null ? context : libraryLoader));
    if (context != null && libraryLoader != null && !context.equals(libraryLoader)) {
      providers.addMissing(in(CLASS_PATH, List.of(libraryLoader)));
    }
    return providers;
  }

  private void addMissing(Providers others) {
    Set<String> present = installedNames();
    others.found.stream().filter(other -> !present.contains(other.name())).forEach(found::add);
    found.sort(Comparator.comparing(ElectionProvider::name));
    others.broken.stream().filter(other -> !broken.contains(other)).forEach(broken::add);
    others.incompatible.forEach(incompatible::putIfAbsent);
  }

  private Set<String> installedNames() {
    Set<String> names = new TreeSet<>(incompatible.keySet());
    found.forEach(provider -> names.add(provider.name()));
    return names;
  }

  /**
   * Returns the providers of several class loaders, which can keep the libraries of the providers
   * apart. All loaders must share the exported packages of this library.
   *
   * @param place where error messages tell the user to add a provider, for example "the class path"
   */
  public static Providers in(String place, Collection<ClassLoader> loaders) {
    return new Providers(requireNonNull(place, "place"), loaders);
  }

  private void load(ServiceLoader<ElectionProvider> loader) {
    Iterator<ElectionProvider> iterator = loader.iterator();
    // After a provider that fails to load, the iterator continues with the next one. The limit
    // stops a loader that keeps failing on the same entry.
    for (int failures = 0; failures < 100; ) {
      try {
        if (!iterator.hasNext()) {
          break;
        }
        add(iterator.next());
      } catch (ServiceConfigurationError | LinkageError e) {
        failures++;
        broken.add(describeLoadError(e));
      }
    }
  }

  private void add(ElectionProvider provider) {
    String name;
    try {
      name = requireNonNull(provider.name(), "name");
    } catch (RuntimeException | LinkageError e) {
      broken.add(provider.getClass().getName() + " has no name (" + e + ")");
      return;
    }
    if (name.isEmpty()) {
      return;
    }
    Optional<String> mismatch = SpiLinkage.mismatch(provider);
    if (mismatch.isPresent()) {
      broken.add(mismatch.get());
      incompatible.put(name, mismatch.get());
    } else {
      found.add(provider);
    }
  }

  private static String describeLoadError(Error error) {
    if (error instanceof LinkageError) {
      return error.toString();
    }
    String message = String.valueOf(error.getMessage());
    String service = ElectionProvider.class.getName() + ": ";
    return (message.startsWith(service) ? message.substring(service.length()) : message)
        + (error.getCause() == null ? "" : " (" + error.getCause() + ")");
  }

  /** Returns the providers, sorted by name. */
  public List<ElectionProvider> available() {
    return List.copyOf(found);
  }

  /** Returns the providers that failed to load, with the reason. */
  public List<String> broken() {
    return List.copyOf(broken);
  }

  /** Returns the names of the installed providers, and of all providers that ship with Primacy. */
  Set<String> names() {
    Set<String> names = new TreeSet<>(ARTIFACTS.keySet());
    found.forEach(provider -> names.add(provider.name()));
    return names;
  }

  /**
   * Returns the provider with the given name. If none has exactly that name, case is ignored, and
   * {@code postgresql} and {@code mariadb} stand for {@code postgres} and {@code mysql}.
   *
   * @throws ConfigurationException if there is none or more than one
   */
  public ElectionProvider get(String name) {
    return get(name, "primacy.election.provider");
  }

  /**
   * Like {@link #get(String)}, for a name that any setting can supply.
   *
   * @param key the key of that setting, for the error message
   */
  ElectionProvider get(String name, String key) {
    String resolvedName = ProviderNames.resolve(name, installedNames());
    List<ElectionProvider> matches =
        found.stream().filter(provider -> provider.name().equals(resolvedName)).toList();
    if (matches.size() == 1) {
      return matches.getFirst();
    }
    if (matches.size() > 1) {
      throw new ConfigurationException(List.of(duplicateNameMessage(resolvedName, matches)));
    }
    String mismatch = incompatible.get(resolvedName);
    throw new ConfigurationException(
        List.of(mismatch != null ? mismatch + "." : notFoundMessage(name, key)));
  }

  private String notFoundMessage(String name, String key) {
    List<String> names = found.stream().map(ElectionProvider::name).toList();
    String artifact = ARTIFACTS.get(ProviderNames.canonical(name));
    String remedy =
        artifact != null ? "add " + artifact + " to " + place + "." : "check " + key + ".";
    String closest =
        artifact != null
            ? ""
            : Nearest.to(name, names()).map(other -> " Closest: " + other + ".").orElse("");
    String problem =
        "No election provider named '"
            + name
            + "'. Found: "
            + (names.isEmpty() ? "none" : String.join(", ", names))
            + "."
            + closest;
    if (place.equals(CLASS_PATH) && closest.isEmpty() && broken.isEmpty()) {
      remedy += " A fat JAR must merge the service files in META-INF/services.";
    }
    return broken.isEmpty()
        ? problem + " " + remedy.substring(0, 1).toUpperCase(ROOT) + remedy.substring(1)
        : problem + describeBrokenProviders(name) + remedy;
  }

  /*
   * Describes the providers that failed to load. Their names are unknown, so any of them may be the
   * requested provider.
   */
  private String describeBrokenProviders(String name) {
    return " Failed to load: "
        + String.join("; ", broken)
        + ". If "
        + (broken.size() == 1 ? "that" : "one of them")
        + " is '"
        + name
        + "', repair it; otherwise ";
  }

  private String duplicateNameMessage(String name, List<ElectionProvider> matches) {
    List<String> places =
        matches.stream()
            .map(provider -> provider.getClass().getName() + " in " + location(provider))
            .toList();
    return "Several election providers are named '"
        + name
        + "': "
        + String.join(" and ", places)
        + ". Keep only one "
        + (place.equals(CLASS_PATH) ? "on " : "in ")
        + place
        + ".";
  }

  private static String location(ElectionProvider provider) {
    CodeSource source = provider.getClass().getProtectionDomain().getCodeSource();
    URL url = source == null ? null : source.getLocation();
    return url == null ? "an unknown place" : url.getPath();
  }
}
