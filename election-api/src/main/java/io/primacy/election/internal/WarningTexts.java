package io.primacy.election.internal;

/** The phrases by which {@code doctor} recognizes a store's warnings, which are only text. */
public final class WarningTexts {

  public static final String SEVERAL_WRITABLE = "More than one server in the URL accepts writes";

  private WarningTexts() {}
}
