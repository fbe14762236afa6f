package io.primacy.election.internal;

import io.primacy.election.spi.Setting;

/**
 * Internal settings through which the code that loads the configuration passes information to the
 * node or the store. They are added to the store's settings as text. No provider declares them, so
 * they are never shown or suggested to users, and are not API.
 */
public final class UnlistedSettings {

  /**
   * The prefix of these keys, relative to {@code primacy.election} or to the section of a store.
   */
  public static final String PREFIX = "(internal).";

  public static final Setting<String> SERVICE_SECTIONS =
      Setting.text(
          PREFIX + "service-sections",
          "the configured sections that only an ElectionService applies, separated by commas");

  public static final Setting<String> CANDIDACIES =
      Setting.text(
          PREFIX + "candidacies",
          "what the configured candidacies set, as UnappliedSettings.describe writes it");

  public static final Setting<String> IN_TEST =
      Setting.text(
          PREFIX + "in-test", "present in a Spring test, whose database need not survive a crash");

  private UnlistedSettings() {}
}
