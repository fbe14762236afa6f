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

  private final Supplier<Providers> search;
  // The "given" fields hold what the program set on ElectionsConfig.Builder, or null.
  private final @Nullable ElectionProvider givenProvider;
  private final @Nullable Timing givenTiming;
  private final @Nullable Duration givenShortestLease;
  private final @Nullable String givenIdentity;
  private final @Nullable ElectionProvider givenOldProvider;
  private final List<Problem> problems = new ArrayList<>();
  private @Nullable Providers found;

  ConfigReader(
      Map<String, String> raw,
      Supplier<Providers> search,
      @Nullable ElectionProvider givenProvider,
      @Nullable Timing givenTiming,
      @Nullable Duration givenShortestLease,
      @Nullable String givenIdentity,
      @Nullable ElectionProvider givenOldProvider) {
    this.raw = new TreeMap<>();
    raw.forEach(
        (key, value) -> {
          String full = GeneralSettings.fullKey(key);
          String other = this.raw.put(full, value);
          if (other != null && !other.equals(value)) {
            problem(
                full, full + " is set twice, with and without 'primacy.'. Remove one of the two.");
          }
        });
    this.search = search;
    this.givenProvider = givenProvider;
    this.givenTiming = givenTiming;
    this.givenShortestLease = givenShortestLease;
    this.givenIdentity = givenIdentity;
    this.givenOldProvider = givenOldProvider;
  }

  ElectionsConfig read() {
    String written = raw.getOrDefault(PREFIX + PROVIDER.name(), "").strip();
    List<Problem> whyNoProvider = new ArrayList<>();
    ElectionProvider provider = provider(written, whyNoProvider);
    String providerName =
        provider == null ? written : ProviderNames.resolve(written, List.of(provider.name()));
    Map<String, String> ofProvider =
        providerName.isEmpty() ? new TreeMap<>() : take(PREFIX + providerName + ".");
    take(PREFIX + UnlistedSettings.PREFIX)
        .forEach((name, value) -> ofProvider.put(UnlistedSettings.PREFIX + name, value));
    Map<String, String> ofOldStore = take(OldStoreReader.PREFIX);
    Map<String, String> ofElection = take(PREFIX);
    // Any key that is left lies outside primacy.election, and is therefore unknown.
    raw.keySet().forEach(key -> problem(key, unknownKeyMessage(key)));

    removeOtherProviders(ofElection, provider);
    Settings general = Settings.check(PREFIX, declarations(ofElection), ofElection, this::problem);
    problems.addAll(whyNoProvider);
    boolean timesRead =
        problems.stream()
            .noneMatch(problem -> GeneralSettings.fullKey(problem.key()).startsWith(TIMING));
    Settings settings =
        provider == null
            ? general
            : Settings.check(
                PREFIX + providerName + ".", provider.settings(), ofProvider, this::problem);
    Timing timing = timing(general, ofElection.keySet(), timesRead);
    Optional<OldStore> oldStore =
        new OldStoreReader(ofOldStore, this::providers, this::problem)
            .read(Optional.ofNullable(givenOldProvider), general.get(NAMESPACE));
    if (!problems.isEmpty() || provider == null || timing == null) {
      throw ConfigurationException.of(problems);
    }
    reportSpaces(PREFIX, GeneralSettings.ALL, general, ofElection);
    reportSpaces(PREFIX + providerName + ".", provider.settings(), settings, ofProvider);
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
  static void reportSpaces(
      String prefix, List<Setting<?>> declared, Settings read, Map<String, String> given) {
    for (Setting<?> setting : declared) {
      String written = given.getOrDefault(setting.name(), "");
      boolean isText = read.find(setting).filter(String.class::isInstance).isPresent();
      if (isText && !setting.isVerbatim() && !written.equals(written.strip())) {
        LOG.log(
            Level.WARNING,
            "{0}: spaces and line ends around this value are ignored. Remove them.",
            prefix + setting.name());
      }
    }
  }

  /** Warns about each value that seems to end in a comment. */
  static void reportComments(Map<String, String> given) {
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
        problem(PREFIX + key, PREFIX + key + " is not a setting. Closest: " + closest + ".");
        keys.remove(key);
        continue;
      }
      if (dot < 0 || general.contains(key) || Nearest.to(key, general).isPresent()) {
        continue;
      }
      Set<String> names = providers().names();
      if (chosen != null) {
        names.add(chosen.name());
      }
      String first = key.substring(0, dot);
      Optional<String> meant = Nearest.to(first, names);
      if (chosen != null && !names.contains(first) && meant.isPresent()) {
        String closest = PREFIX + meant.get() + key.substring(dot);
        problem(PREFIX + key, PREFIX + key + " is not a setting. Closest: " + closest + ".");
      }
      if (chosen == null || meant.isPresent()) {
        keys.remove(key);
      }
    }
  }

  /*
   * Returns the installed providers. The search is lazy, because it slows down startup and is not
   * needed if the caller supplies a provider.
   */
  private Providers providers() {
    if (found == null) {
      found = search.get();
    }
    return found;
  }

  private void problem(String key, String sentence) {
    problems.add(new Problem(GeneralSettings.shortKey(key), sentence));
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
  private Map<String, String> take(String prefix) {
    Map<String, String> taken = new LinkedHashMap<>();
    raw.entrySet()
        .removeIf(
            entry -> {
              boolean ours =
                  entry.getKey().startsWith(prefix) && entry.getKey().length() > prefix.length();
              if (ours) {
                taken.put(entry.getKey().substring(prefix.length()), entry.getValue());
              }
              return ours;
            });
    return taken;
  }

  private @Nullable ElectionProvider provider(String name, List<Problem> whyNone) {
    if (givenProvider != null || name.isEmpty()) {
      return givenProvider;
    }
    try {
      return providers().get(name);
    } catch (ConfigurationException e) {
      e.problems().forEach(sentence -> whyNone.add(new Problem("election.provider", sentence)));
      return null;
    }
  }

  /**
   * Restates a problem of {@code lease} for {@code longest-lease}, which replaces it if the lease
   * is adaptive.
   */
  static Problem ofLongestLease(Problem problem) {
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
  private void requireBounds(boolean adapts, Settings general, Set<String> keys) {
    if (adapts) {
      Duration longest = general.get(LONGEST_LEASE);
      Duration shortest = general.get(SHORTEST_LEASE);
      // The caller reports an invalid longest lease.
      if (!Timing.isLease(longest)) {
        return;
      }
      if (keys.contains(SHORTEST_LEASE.name())) {
        problems.addAll(Timing.shortestLeaseProblems(shortest, longest));
      } else if (longest.compareTo(shortest) < 0) {
        String key = PREFIX + LONGEST_LEASE.name();
        problem(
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
        problem(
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
  private @Nullable Timing timing(Settings general, Set<String> keys, boolean timesRead) {
    if (givenTiming != null) {
      keys.stream()
          .filter(key -> (PREFIX + key).startsWith(TIMING))
          .map(key -> PREFIX + key)
          .forEach(
              key ->
                  problem(
                      key,
                      key
                          + " is set, but the program already sets the timing: remove one of the"
                          + " two."));
      return givenTiming;
    }
    boolean adapts = general.get(LEASE).equals(AUTO);
    Duration lease = adapts ? general.get(LONGEST_LEASE) : general.get(LEASE);
    if (timesRead) {
      requireBounds(adapts, general, keys);
    }
    Timing usual = Timing.ofLease(Timing.isLease(lease) ? lease : Duration.ofSeconds(10));
    Duration renewEvery = general.find(RENEW_EVERY).orElse(usual.renewEvery());
    Duration callTimeout = general.find(CALL_TIMEOUT).orElse(usual.callTimeout());
    double drift = general.find(CLOCK_DRIFT).orElse(usual.clockDrift());
    Duration margin = general.find(MARGIN).orElse(usual.margin());
    Duration stagger = general.find(STAGGER).orElse(usual.stagger());
    Duration drainLimit = general.find(DRAIN_LIMIT).orElse(usual.drainLimit());
    List<Problem> wrong =
        Timing.outOfBounds(lease, renewEvery, callTimeout, drift, margin, stagger, drainLimit);
    if (wrong.isEmpty() && timesRead) {
      wrong = Timing.contradictions(lease, renewEvery, callTimeout);
    }
    problems.addAll(adapts ? wrong.stream().map(ConfigReader::ofLongestLease).toList() : wrong);
    return problems.isEmpty()
        ? new Timing(lease, renewEvery, callTimeout, drift, margin, stagger, drainLimit)
        : null;
  }
}
