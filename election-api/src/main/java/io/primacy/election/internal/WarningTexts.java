package io.primacy.election.internal;

/**
 * The phrases by which {@code primacy doctor} recognizes particular warnings of a store. Warnings
 * are plain strings, so the store and the command share these constants.
 */
public final class WarningTexts {

  public static final String SEVERAL_WRITABLE = "More than one server in the URL accepts writes";

  private WarningTexts() {}
}
