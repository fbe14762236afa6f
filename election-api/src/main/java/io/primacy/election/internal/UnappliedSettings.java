package io.primacy.election.internal;

import io.primacy.election.spi.Settings;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Warns about configuration sections that only an {@code ElectionService} applies, if the
 * application has not passed them to one. The node would otherwise silently lead without its health
 * checks, for example. The warning waits for the first campaign, because a service may still apply
 * the sections until then.
 */
public final class UnappliedSettings {

  private static final Logger LOG = System.getLogger(UnappliedSettings.class.getName());

  private final AtomicReference<String> sections;

  public UnappliedSettings(Settings settings) {
    sections = new AtomicReference<>(settings.find(UnlistedSettings.SERVICE_SECTIONS).orElse(""));
  }

  /** Cancels the warning, because a service has applied the sections. */
  public void clear() {
    sections.set("");
  }

  /** Logs the warning if any sections are unapplied, at most once. */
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
