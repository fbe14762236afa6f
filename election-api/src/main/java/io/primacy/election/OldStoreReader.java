package io.primacy.election;

import io.primacy.election.ElectionsConfig.OldStore;
import io.primacy.election.internal.admin.GeneralSettings;
import io.primacy.election.internal.admin.ProviderNames;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.spi.Setting;
import io.primacy.election.spi.Settings;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Reads the settings below {@code primacy.election.move-from}, which describe the store that the
 * elections are moving away from.
 *
 * @param keys the configured values, by their keys without that prefix
 * @param problems receives the full key and one sentence for each error
 */
record OldStoreReader(
    Map<String, String> keys, Supplier<Providers> providers, BiConsumer<String, String> problems) {

  static final String SECTION = "move-from";
  static final String PREFIX = "primacy.election." + SECTION + ".";

  private static final Setting<String> PROVIDER =
      Setting.text("provider", "the store from which the elections move, for example zookeeper");
  private static final Setting<String> NAMESPACE = GeneralSettings.NAMESPACE.optional();

  /**
   * Returns the old store, or empty if none is configured. The result is valid only if no problem
   * was reported.
   *
   * @param givenProvider the provider that the program has set, if any
   * @param defaultNamespace the namespace of the new store, which applies unless the old store has
   *     its own
   */
  Optional<OldStore> read(Optional<ElectionProvider> givenProvider, String defaultNamespace) {
    if (keys.isEmpty()) {
      return Optional.empty();
    }
    String configuredProvider = keys.getOrDefault(PROVIDER.name(), "").strip();
    Optional<ElectionProvider> provider =
        givenProvider.or(() ->
            configuredProvider.isEmpty() ? Optional.empty() : findProvider(configuredProvider));
    String name =
        ProviderNames.resolve(
            configuredProvider, provider.map(ElectionProvider::name).stream().toList());
    Map<String, String> generalEntries = new TreeMap<>();
    Map<String, String> providerEntries = new TreeMap<>();
    // If the provider is unknown, other keys with a dot are skipped rather than reported, because
    // they could be valid settings of the intended provider.
    keys.forEach((key, value) -> {
      if (key.startsWith(name + ".")) {
        providerEntries.put(key.substring(name.length() + 1), value);
      } else if (provider.isPresent() || !key.contains(".")) {
        generalEntries.put(key, value);
      }
    });
    Settings general =
        Settings.check(PREFIX, List.of(PROVIDER, NAMESPACE), generalEntries, problems);
    return provider.map(found -> {
      String prefix = PREFIX + name + ".";
      Settings settings = Settings.check(prefix, found.settings(), providerEntries, problems);
      return new OldStore(found, settings, general.find(NAMESPACE).orElse(defaultNamespace));
    });
  }

  private Optional<ElectionProvider> findProvider(String name) {
    String key = PREFIX + PROVIDER.name();
    try {
      return Optional.of(providers.get().get(name, key));
    } catch (ConfigurationException e) {
      e.problems().forEach(text -> problems.accept(key, text));
      return Optional.empty();
    }
  }
}
