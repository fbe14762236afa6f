package io.primacy.election;

import static io.primacy.election.internal.GeneralSettings.APPLICATION;
import static io.primacy.election.internal.GeneralSettings.AUTO;
import static io.primacy.election.internal.GeneralSettings.CALL_TIMEOUT;
import static io.primacy.election.internal.GeneralSettings.CLOCK_DRIFT;
import static io.primacy.election.internal.GeneralSettings.DRAIN_LIMIT;
import static io.primacy.election.internal.GeneralSettings.LEASE;
import static io.primacy.election.internal.GeneralSettings.LONGEST_LEASE;
import static io.primacy.election.internal.GeneralSettings.MARGIN;
import static io.primacy.election.internal.GeneralSettings.NAMESPACE;
import static io.primacy.election.internal.GeneralSettings.NODE;
import static io.primacy.election.internal.GeneralSettings.PROVIDER;
import static io.primacy.election.internal.GeneralSettings.RENEW_EVERY;
import static io.primacy.election.internal.GeneralSettings.SHARED;
import static io.primacy.election.internal.GeneralSettings.SHORTEST_LEASE;
import static io.primacy.election.internal.GeneralSettings.STAGGER;

import io.primacy.election.ConfigurationException.Problem;
import io.primacy.election.ElectionsConfig.OldStore;
import io.primacy.election.internal.GeneralSettings;
import io.primacy.election.internal.ProviderNames;
import io.primacy.election.internal.TrailingComment;
import io.primacy.election.internal.UnlistedSettings;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.spi.Nearest;
import io.primacy.election.spi.Setting;
import io.primacy.election.spi.Settings;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Parses keys and values into an {@link ElectionsConfig}. Collects all problems before it fails, so
 * that one {@link ConfigurationException} reports them together.
 */
final class ConfigReader {

  private static final Logger LOG = System.getLogger(ConfigReader.class.getName());

  private static final String PREFIX = "primacy.election.";
  private static final String TIMING = PREFIX + "timing.";

  /** The entries that have not been consumed yet, by their full key. */
  private final Map<String, String> raw;

  private final Supplier<Providers> providerSearch;
  // The "given" fields hold what the program set on ElectionsConfig.Builder, or null.
  private final @Nullable ElectionProvider givenProvider;
  private final @Nullable Timing givenTiming;
  private final @Nullable Duration givenShortestLease;
  private final @Nullable String givenIdentity;
  private final @Nullable ElectionProvider givenOldProvider;
  private final List<Problem> problems = new ArrayList<>();
  private @Nullable Providers cachedProviders;

  ConfigReader(
      Map<String, String> raw,
      Supplier<Providers> providerSearch,
      @Nullable ElectionProvider givenProvider,
      @Nullable Timing givenTiming,
      @Nullable Duration givenShortestLease,
      @Nullable String givenIdentity,
      @Nullable ElectionProvider givenOldProvider) {
    this.raw = new TreeMap<>();
    raw.forEach(
        (key, value) -> {
          String fullKey = GeneralSettings.fullKey(key);
          String previousValue = this.raw.put(fullKey, value);
          if (previousValue != null && !previousValue.equals(value)) {
            addProblem(
                fullKey,
                fullKey + " is set twice, with and without 'primacy.'. Remove one of the two.");
          }
        });
    this.providerSearch = providerSearch;
    this.givenProvider = givenProvider;
    this.givenTiming = givenTiming;
    this.givenShortestLease = givenShortestLease;
    this.givenIdentity = givenIdentity;
    this.givenOldProvider = givenOldProvider;
  }

  ElectionsConfig read() {
    String configuredProvider = raw.getOrDefault(PREFIX + PROVIDER.name(), "").strip();
    List<Problem> providerProblems = new ArrayList<>();
    ElectionProvider provider = provider(configuredProvider, providerProblems);
    String providerName =
        provider == null
            ? configuredProvider
            : ProviderNames.resolve(configuredProvider, List.of(provider.name()));
    Map<String, String> providerEntries =
        providerName.isEmpty() ? new TreeMap<>() : removeSection(PREFIX + providerName + ".");
    removeSection(PREFIX + UnlistedSettings.PREFIX)
        .forEach((name, value) -> providerEntries.put(UnlistedSettings.PREFIX + name, value));
    Map<String, String> oldStoreEntries = removeSection(OldStoreReader.PREFIX);
    Map<String, String> generalEntries = removeSection(PREFIX);
    // Any key that is left lies outside primacy.election, and is therefore unknown.
    raw.keySet().forEach(key -> addProblem(key, unknownKeyMessage(key)));

    removeOtherProviders(generalEntries, provider);
    Settings general =
        Settings.check(PREFIX, declarations(generalEntries), generalEntries, this::addProblem);
    problems.addAll(providerProblems);
    boolean timingParsed =
        problems.stream()
            .noneMatch(problem -> GeneralSettings.fullKey(problem.key()).startsWith(TIMING));
    Settings settings =
        provider == null
            ? general
            : Settings.check(
                PREFIX + providerName + ".",
                provider.settings(),
                providerEntries,
                this::addProblem);
    Timing timing = timing(general, generalEntries.keySet(), timingParsed);
    Optional<OldStore> oldStore =
        new OldStoreReader(oldStoreEntries, this::providers, this::addProblem)
            .read(Optional.ofNullable(givenOldProvider), general.get(NAMESPACE));
    if (!problems.isEmpty() || provider == null || timing == null) {
      throw ConfigurationException.of(problems);
    }
    warnOfSurroundingSpaces(PREFIX, GeneralSettings.ALL, general, generalEntries);
    warnOfSurroundingSpaces(
        PREFIX + providerName + ".", provider.settings(), settings, providerEntries);
    Optional<String> node = general.find(NODE);
    return new ElectionsConfig(
        node.orElseGet(() -> general.get(APPLICATION)),
        node.isEmpty(),
        identity(general),
        general.get(NAMESPACE),
        timing,
        shortestLease(general),
        provider,
        settings,
        oldStore,
        false,
        true);
  }

  /* Warns instead of trimming silently, because a space can be part of a value such as a path. */
  static void warnOfSurroundingSpaces(
      String prefix, List<Setting<?>> declared, Settings parsed, Map<String, String> given) {
    for (Setting<?> setting : declared) {
      String rawValue = given.getOrDefault(setting.name(), "");
      boolean isText = parsed.find(setting).filter(String.class::isInstance).isPresent();
      if (isText && !setting.isVerbatim() && !rawValue.equals(rawValue.strip())) {
        LOG.log(
            Level.WARNING,
            "{0}: spaces and line ends around this value are ignored. Remove them.",
            prefix + setting.name());
      }
    }
  }

  /** Warns about each value that seems to end in a comment. */
  static void warnOfTrailingComments(Map<String, String> given) {
    given.forEach(
        (key, value) ->
            TrailingComment.warning(GeneralSettings.fullKey(key), String.valueOf(value))
                .ifPresent(warning -> LOG.log(Level.WARNING, "{0}", warning)));
  }

  private Optional<String> identity(Settings general) {
    return general.get(SHARED)
        ? Optional.empty()
        : Optional.ofNullable(givenIdentity).or(() -> general.find(APPLICATION));
  }

  /** Returns the general settings, with the node name optional if an application name is given. */
  private static List<Setting<?>> declarations(Map<String, String> given) {
    List<Setting<?>> declarations = new ArrayList<>(GeneralSettings.ALL);
    if (given.containsKey(APPLICATION.name())) {
      declarations.set(GeneralSettings.ALL.indexOf(NODE), NODE.optional());
    }
    return declarations;
  }

  /*
   * Removes the settings of other providers, which may appear next to those of the chosen one, and
   * reports misspelt provider names. If no provider was chosen, it reports no misspelt provider
   * names, because any of these settings could be correct.
   */
  private void removeOtherProviders(Map<String, String> keys, @Nullable ElectionProvider chosen) {
    Set<String> general = new TreeSet<>();
    GeneralSettings.ALL.forEach(setting -> general.add(setting.name()));
    for (String key : List.copyOf(keys.keySet())) {
      int dot = key.indexOf('.');
      String section = dot < 0 ? key : key.substring(0, dot);
      if (Nearest.to(section, Set.of(OldStoreReader.SECTION)).isPresent()) {
        String closest = OldStoreReader.PREFIX + (dot < 0 ? "provider" : key.substring(dot + 1));
        addProblem(PREFIX + key, PREFIX + key + " is not a setting. Closest: " + closest + ".");
        keys.remove(key);
        continue;
      }
      // Leave general settings, even misspelt ones, for the caller to check.
      if (dot < 0 || general.contains(key) || Nearest.to(key, general).isPresent()) {
        continue;
      }
      Set<String> names = providers().names();
      if (chosen != null) {
        names.add(chosen.name());
      }
      String first = key.substring(0, dot);
      Optional<String> closestProvider = Nearest.to(first, names);
      if (chosen != null && !names.contains(first) && closestProvider.isPresent()) {
        String closest = PREFIX + closestProvider.get() + key.substring(dot);
        addProblem(PREFIX + key, PREFIX + key + " is not a setting. Closest: " + closest + ".");
      }
      if (chosen == null || closestProvider.isPresent()) {
        keys.remove(key);
      }
    }
  }

  /*
   * Returns the installed providers. The search is lazy, because it slows down startup and is not
   * needed if the caller supplies a provider.
   */
  private Providers providers() {
    if (cachedProviders == null) {
      cachedProviders = providerSearch.get();
    }
    return cachedProviders;
  }

  private void addProblem(String key, String message) {
    problems.add(new Problem(GeneralSettings.shortKey(key), message));
  }

  private static String unknownKeyMessage(String key) {
    Set<String> known = new TreeSet<>();
    GeneralSettings.ALL.forEach(setting -> known.add("election." + setting.name()));
    String hint =
        Nearest.to(key.replaceFirst("^primacy\\.", ""), known)
            .map(name -> " Closest: primacy." + name + ".")
            .orElse(
                " Every setting begins with '" + PREFIX + "': write it in full, or leave it out.");
    return key + " is not a setting." + hint;
  }

  /** Removes the entries below a prefix, and returns them without the prefix. */
  private Map<String, String> removeSection(String prefix) {
    Map<String, String> taken = new LinkedHashMap<>();
    raw.entrySet()
        .removeIf(
            entry -> {
              boolean matches =
                  entry.getKey().startsWith(prefix) && entry.getKey().length() > prefix.length();
              if (matches) {
                taken.put(entry.getKey().substring(prefix.length()), entry.getValue());
              }
              return matches;
            });
    return taken;
  }

  private @Nullable ElectionProvider provider(String name, List<Problem> providerProblems) {
    if (givenProvider != null || name.isEmpty()) {
      return givenProvider;
    }
    try {
      return providers().get(name);
    } catch (ConfigurationException e) {
      e.problems()
          .forEach(message -> providerProblems.add(new Problem("election.provider", message)));
      return null;
    }
  }

  /**
   * Restates a problem of {@code lease} for {@code longest-lease}, which replaces it if the lease
   * is adaptive.
   */
  static Problem restateForLongestLease(Problem problem) {
    String lease = LEASE.name();
    String longest = LONGEST_LEASE.name();
    return new Problem(
        problem.key().replace(lease, longest), problem.sentence().replace(lease, longest));
  }

  /*
   * Returns the lower bound of an adaptive lease, or empty for a fixed lease. If the program sets
   * the timing, the bound comes from the program too, because timing keys are then rejected.
   */
  private Optional<Duration> shortestLease(Settings general) {
    return givenTiming != null
        ? Optional.ofNullable(givenShortestLease)
        : Optional.of(general.get(SHORTEST_LEASE)).filter(s -> general.get(LEASE).equals(AUTO));
  }

  /**
   * Checks the bounds of an adaptive lease, and rejects them for a fixed lease, where they have no
   * effect.
   */
  private void checkLeaseBounds(boolean adaptive, Settings general, Set<String> keys) {
    if (adaptive) {
      Duration longest = general.get(LONGEST_LEASE);
      Duration shortest = general.get(SHORTEST_LEASE);
      // The caller reports an invalid longest lease.
      if (!Timing.isValidLease(longest)) {
        return;
      }
      if (keys.contains(SHORTEST_LEASE.name())) {
        problems.addAll(Timing.shortestLeaseProblems(shortest, longest));
      } else if (longest.compareTo(shortest) < 0) {
        String key = PREFIX + LONGEST_LEASE.name();
        addProblem(
            key,
            "%s = %s is below the shortest lease, which is %s: write a longer one, or set %s."
                .formatted(
                    key,
                    Timing.text(longest),
                    Timing.text(shortest),
                    PREFIX + SHORTEST_LEASE.name()));
      }
      return;
    }
    for (Setting<Duration> bound : List.of(SHORTEST_LEASE, LONGEST_LEASE)) {
      if (keys.contains(bound.name())) {
        String key = PREFIX + bound.name();
        addProblem(
            key,
            key
                + " has no effect on a fixed lease: remove it, or set primacy.election.timing.lease = auto.");
      }
    }
  }

  /*
   * Returns the timing that the program set, or else the configured timing, which is null if any
   * problem was found. A duration that could not be parsed has its default here, so the durations
   * are checked against each other only if all were parsed.
   */
  private @Nullable Timing timing(Settings general, Set<String> keys, boolean timingParsed) {
    if (givenTiming != null) {
      keys.stream()
          .filter(key -> (PREFIX + key).startsWith(TIMING))
          .map(key -> PREFIX + key)
          .forEach(
              key ->
                  addProblem(
                      key,
                      key
                          + " is set, but the program already sets the timing: remove one of the"
                          + " two."));
      return givenTiming;
    }
    boolean adaptive = general.get(LEASE).equals(AUTO);
    Duration lease = adaptive ? general.get(LONGEST_LEASE) : general.get(LEASE);
    if (timingParsed) {
      checkLeaseBounds(adaptive, general, keys);
    }
    Timing defaults = Timing.ofLease(Timing.isValidLease(lease) ? lease : Duration.ofSeconds(10));
    Duration renewEvery = general.find(RENEW_EVERY).orElse(defaults.renewEvery());
    Duration callTimeout = general.find(CALL_TIMEOUT).orElse(defaults.callTimeout());
    double drift = general.find(CLOCK_DRIFT).orElse(defaults.clockDrift());
    Duration margin = general.find(MARGIN).orElse(defaults.margin());
    Duration stagger = general.find(STAGGER).orElse(defaults.stagger());
    Duration drainLimit = general.find(DRAIN_LIMIT).orElse(defaults.drainLimit());
    List<Problem> timingProblems =
        Timing.outOfBounds(lease, renewEvery, callTimeout, drift, margin, stagger, drainLimit);
    if (timingProblems.isEmpty() && timingParsed) {
      timingProblems = Timing.contradictions(lease, renewEvery, callTimeout);
    }
    problems.addAll(
        adaptive
            ? timingProblems.stream().map(ConfigReader::restateForLongestLease).toList()
            : timingProblems);
    return problems.isEmpty()
        ? new Timing(lease, renewEvery, callTimeout, drift, margin, stagger, drainLimit)
        : null;
  }
}
