package io.primacy.election.internal;

import io.primacy.election.spi.Setting;

/**
 * What a reader of the configuration tells the node or the store. The values travel as text in the
 * store's settings. No provider declares them, so they are never shown, suggested or promised.
 */
public final class UnlistedSettings {

  /** Below {@code primacy.election}, or below the section of a store. */
  public static final String PREFIX = "(internal).";

  public static final Setting<String> SERVICE_SECTIONS =
      Setting.text(
          PREFIX + "service-sections",
          "the configured sections that only an ElectionService applies, separated by commas");

  public static final Setting<String> IMPLIED_TLS =
      Setting.text(
          PREFIX + "implied-tls",
          "the database URL, if a command has chosen its TLS mode for the user");

  private UnlistedSettings() {}
}
