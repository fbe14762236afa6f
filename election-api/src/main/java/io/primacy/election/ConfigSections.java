package io.primacy.election;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The entries of a configuration, each in exactly one section. The keys of the maps are relative to
 * their section, so {@code primacy.election.zookeeper.connect} appears as {@code connect}.
 *
 * @param provider the settings of the chosen provider
 * @param oldStore the settings below {@code move-from}
 * @param rest everything else below {@code primacy.election}: the general settings, those of other
 *     providers, and mistakes
 * @param outside the full keys that do not begin with {@code primacy.election}
 */
record ConfigSections(
    Map<String, String> provider,
    Map<String, String> oldStore,
    Map<String, String> rest,
    List<String> outside) {

  static final String PREFIX = "primacy.election.";

  /**
   * @param entries the configured values by their full keys
   * @param providerName the name of the chosen provider's section, or empty if there is none
   */
  static ConfigSections split(Map<String, String> entries, String providerName) {
    String providerPrefix = PREFIX + providerName + ".";
    Map<String, String> provider = new LinkedHashMap<>();
    Map<String, String> oldStore = new LinkedHashMap<>();
    Map<String, String> rest = new LinkedHashMap<>();
    List<String> outside = new ArrayList<>();
    entries.forEach((key, value) -> {
      if (!providerName.isEmpty() && isBelow(providerPrefix, key)) {
        provider.put(key.substring(providerPrefix.length()), value);
      } else if (isBelow(OldStoreReader.PREFIX, key)) {
        oldStore.put(key.substring(OldStoreReader.PREFIX.length()), value);
      } else if (isBelow(PREFIX, key)) {
        rest.put(key.substring(PREFIX.length()), value);
      } else {
        outside.add(key);
      }
    });
    return new ConfigSections(provider, oldStore, rest, outside);
  }

  private static boolean isBelow(String prefix, String key) {
    return key.startsWith(prefix) && key.length() > prefix.length();
  }
}
