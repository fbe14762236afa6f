package io.primacy.election.internal;

import io.primacy.election.spi.Settings;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The sections of an application's file that were read, but that no service has applied. Only the
 * first campaign shows that none will, and the node would then lead without its health checks.
 */
public final class UnappliedSettings {

  private static final Logger LOG = System.getLogger(UnappliedSettings.class.getName());

  private final AtomicReference<String> sections;

  public UnappliedSettings(Settings settings) {
    sections = new AtomicReference<>(settings.find(UnlistedSettings.SERVICE_SECTIONS).orElse(""));
  }

  /** A service has applied them. */
  public void clear() {
    sections.set("");
  }

  /** Logs them once. */
  public void report() {
    String unapplied = sections.getAndSet("");
    if (!unapplied.isEmpty()) {
      LOG.log(
          Level.WARNING,
          "This node campaigns without its settings in primacy."
              + String.join(" and primacy.", unapplied.split(",", -1))
              + ". Apply them with ElectionService.builder(elections).configure(config), or remove them.");
    }
  }
}
