package io.primacy.election.internal;

import io.primacy.election.ElectionsConfig;
import io.primacy.election.spi.Settings;
import java.lang.System.Logger.Level;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;

/**
 * The sections of an application's file that were read, but that no service has applied. Only the
 * first campaign shows that none will, and the node would then lead without its health checks.
 */
public final class UnappliedSettings {

  /* All copies of a configuration share the store's settings, which are compared by identity. */
  private static final Map<Settings, List<String>> SECTIONS =
      Collections.synchronizedMap(new WeakHashMap<>());

  private UnappliedSettings() {}

  public static void set(ElectionsConfig config, List<String> sections) {
    SECTIONS.put(config.settings(), sections);
  }

  /** Logs them once. */
  public static void report(ElectionsConfig config) {
    List<String> sections = SECTIONS.remove(config.settings());
    if (sections != null && !sections.isEmpty()) {
      System.getLogger(UnappliedSettings.class.getName())
          .log(
              Level.WARNING,
              "This node campaigns without its settings in primacy."
                  + String.join(" and primacy.", sections)
                  + ". Apply them with ElectionService.builder(elections).configure(config), or remove them.");
    }
  }
}
