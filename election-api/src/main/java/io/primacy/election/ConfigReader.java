package io.primacy.election;

import static io.primacy.election.ConfigSections.PREFIX;
import static io.primacy.election.internal.admin.GeneralSettings.APPLICATION;
import static io.primacy.election.internal.admin.GeneralSettings.NAMESPACE;
import static io.primacy.election.internal.admin.GeneralSettings.NODE;
import static io.primacy.election.internal.admin.GeneralSettings.PROVIDER;
import static io.primacy.election.internal.admin.GeneralSettings.SHARED;

import io.primacy.election.ConfigurationException.Problem;
import io.primacy.election.ElectionsConfig.OldStore;
import io.primacy.election.internal.admin.DeclaredKey;
import io.primacy.election.internal.admin.GeneralSettings;
import io.primacy.election.internal.admin.ProviderNames;
import io.primacy.election.internal.text.Nearest;
import io.primacy.election.internal.text.ValueChecks;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.spi.Setting;
import io.primacy.election.spi.Settings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Parses keys and values into an {@link ElectionsConfig}. It finds the provider, {@linkplain
 * ConfigSections sorts the keys into sections}, and then checks one section after another. It
 * collects all problems before it fails, so that one {@link ConfigurationException} reports them
 * together. An instance reads once.
 */
final class ConfigReader {

  private static final List<String> GENERAL_NAMES =
      GeneralSettings.ALL.stream().map(Setting::name).toList();

  /** The configured values by their full keys. It does not change after the constructor. */
  private final Map<String, String> entries = new TreeMap<>();

  private final Supplier<Providers> providerSearch;
  // The "given" fields hold what the program set on ElectionsConfig.Builder, or null.
  private final @Nullable ElectionProvider givenProvider;
  private final @Nullable Timing givenTiming;
  private final @Nullable Duration givenShortestLease;
  private final @Nullable String givenIdentity;
  private final @Nullable ElectionProvider givenOldProvider;
  private final List<Problem> problems = new ArrayList<>();
  private final Set<String> keysWithProblem = new HashSet<>();
  private @Nullable Providers cachedProviders;

  /**
   * The outcome of looking for the provider.
   *
   * @param provider null if none is configured, or if it was not found
   * @param section the name under which its settings are expected, such as {@code postgres} for
   *     {@code provider = PostgreSQL}; empty if no name is configured
   * @param problems why it was not found
   */
  private record Choice(
      @Nullable ElectionProvider provider, String section, List<Problem> problems) {}

  ConfigReader(
      Map<String, String> raw,
      Supplier<Providers> providerSearch,
      @Nullable ElectionProvider givenProvider,
      @Nullable Timing givenTiming,
      @Nullable Duration givenShortestLease,
      @Nullable String givenIdentity,
      @Nullable ElectionProvider givenOldProvider) {
    this.providerSearch = providerSearch;
    this.givenProvider = givenProvider;
    this.givenTiming = givenTiming;
    this.givenShortestLease = givenShortestLease;
    this.givenIdentity = givenIdentity;
    this.givenOldProvider = givenOldProvider;
    raw.forEach((key, value) -> {
      String fullKey = declaredSpelling(GeneralSettings.fullKey(key));
      String previousValue = entries.put(fullKey, value);
      if (previousValue != null && !previousValue.equals(value)) {
        addProblem(fullKey, fullKey + " is set twice, in two spellings. Remove one of the two.");
      }
    });
  }

  private String declaredSpelling(String key) {
    return key.equals(key.toLowerCase(Locale.ROOT))
        ? key
        : declared(key).map(found -> PREFIX + found.key()).orElse(key);
  }

  private Optional<DeclaredKey> declared(String key) {
    return key.startsWith(PREFIX)
        ? DeclaredKey.find(key.substring(PREFIX.length()), this::stores)
        : Optional.empty();
  }

  private List<ElectionProvider> stores() {
    return Stream.of(
            Stream.ofNullable(givenProvider),
            Stream.ofNullable(givenOldProvider),
            providers().available().stream())
        .flatMap(each -> each)
        .toList();
  }

  /** Also refuses a comment after a value, for settings that may come from Java properties. */
  ConfigReader refusingComments() {
    entries.forEach((key, value) -> {
      // Checks the value first, because finding its setting may need the search for stores.
      if (ValueChecks.problem(value).isPresent()) {
        declared(key)
            .flatMap(found -> ValueChecks.comment(found.setting(), value))
            .ifPresent(cure -> addProblem(key, key + ": " + cure + "."));
      }
    });
    return this;
  }

  ElectionsConfig read(ElectionsConfig.Host host) {
    Choice choice = chooseProvider();
    ElectionProvider provider = choice.provider();
    ConfigSections sections = ConfigSections.split(entries, choice.section());
    String providerPrefix = PREFIX + choice.section() + ".";

    // The user sees the problems in the order of these checks.
    sections.outside().forEach(key -> addProblem(key, unknownKeyMessage(key)));
    Map<String, String> generalEntries = generalEntries(sections.rest(), provider);
    Settings general =
        Settings.check(PREFIX, declarations(generalEntries), generalEntries, this::addProblem);
    problems.addAll(choice.problems());
    TimingReader timingReader =
        new TimingReader(general, generalEntries.keySet(), List.copyOf(problems));
    Settings settings =
        provider == null
            ? null
            : Settings.check(
                providerPrefix, provider.settings(), sections.provider(), this::addProblem);
    problems.addAll(givenTiming == null ? timingReader.problems() : timingReader.rejectAllKeys());
    Optional<OldStore> oldStore =
        new OldStoreReader(sections.oldStore(), this::providers, this::addProblem)
            .read(Optional.ofNullable(givenOldProvider), general.get(NAMESPACE));
    if (!problems.isEmpty() || provider == null || settings == null) {
      throw ConfigurationException.of(problems);
    }

    Optional<String> node = general.find(NODE);
    return new ElectionsConfig(
        node.orElseGet(() -> general.get(APPLICATION)),
        node.isEmpty(),
        identity(general),
        general.get(NAMESPACE),
        givenTiming == null ? timingReader.timing() : givenTiming,
        givenTiming == null
            ? timingReader.shortestLease()
            : Optional.ofNullable(givenShortestLease),
        provider,
        settings,
        oldStore,
        /* clientOnly= */ false,
        /* closesAtShutdown= */ true,
        host);
  }

  private Choice chooseProvider() {
    String name = entries.getOrDefault(PREFIX + PROVIDER.name(), "").strip();
    ElectionProvider provider = givenProvider;
    if (provider == null && !name.isEmpty()) {
      try {
        provider = providers().get(name);
      } catch (ConfigurationException e) {
        List<Problem> notFound =
            e.problems().stream().map(text -> new Problem("election.provider", text)).toList();
        return new Choice(null, name, notFound);
      }
    }
    String section =
        provider == null ? name : ProviderNames.resolve(name, List.of(provider.name()));
    return new Choice(provider, section, List.of());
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

  /**
   * Returns the entries that are to be checked as general settings, and reports the keys whose
   * section is misspelt. A key that fits nowhere counts as general, and is reported by that check.
   */
  private Map<String, String> generalEntries(
      Map<String, String> rest, @Nullable ElectionProvider chosen) {
    Map<String, String> general = new LinkedHashMap<>();
    rest.forEach((key, value) -> {
      int dot = key.indexOf('.');
      String section = dot < 0 ? key : key.substring(0, dot);
      if (Nearest.to(section, Set.of(OldStoreReader.SECTION)).isPresent()) {
        // The user wrote something like "move-form.provider", or just "move-from".
        String setting = dot < 0 ? "provider" : key.substring(dot + 1);
        addMisspelt(key, OldStoreReader.PREFIX + setting);
        return;
      }
      // A near miss such as "timing.leese" is general too, and gets its suggestion there.
      boolean looksGeneral = dot < 0 || Nearest.to(key, GENERAL_NAMES).isPresent();
      if (looksGeneral || !skipAsOtherProvider(section, key, chosen)) {
        general.put(key, value);
      }
    });
    return general;
  }

  /**
   * Returns whether a key is meant for a provider other than the chosen one. A file may keep {@code
   * raft.members} next to {@code provider = zookeeper}, so such a key is no problem. It is reported
   * only if the provider's name is misspelt, as in {@code zookeper.connect}.
   */
  private boolean skipAsOtherProvider(
      String section, String key, @Nullable ElectionProvider chosen) {
    Set<String> names = providers().names();
    if (chosen == null) {
      return true; // The key could be correct for the provider that the user had in mind.
    }
    names.add(chosen.name());
    Optional<String> closest = Nearest.to(section, names);
    if (closest.isPresent() && !names.contains(section)) {
      addMisspelt(key, PREFIX + closest.get() + key.substring(section.length()));
    }
    return closest.isPresent();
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
    // The first problem of a value is the cause of any other.
    String shortKey = GeneralSettings.shortKey(key);
    if (keysWithProblem.add(shortKey)) {
      problems.add(new Problem(shortKey, message));
    }
  }

  private void addMisspelt(String key, String closest) {
    addProblem(PREFIX + key, PREFIX + key + " is not a setting. Closest: " + closest + ".");
  }

  private static String unknownKeyMessage(String key) {
    List<String> known = GENERAL_NAMES.stream().map(name -> "election." + name).toList();
    String hint =
        Nearest.to(key.replaceFirst("^primacy\\.", ""), known)
            .map(name -> " Closest: primacy." + name + ".")
            .orElse(
                " Every setting begins with '" + PREFIX + "': write it in full, or leave it out.");
    return key + " is not a setting." + hint;
  }
}
