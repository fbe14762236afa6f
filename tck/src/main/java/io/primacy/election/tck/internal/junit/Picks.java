package io.primacy.election.tck.internal.junit;

import java.util.List;

/**
 * Holds the rules and chapters (groups of rules) that JUnit was last asked to run by name, for
 * example from an IDE. Unlike {@code PickListener}, this class does not depend on JUnit's launcher,
 * which a build may keep in another class loader.
 */
public final class Picks {

  /**
   * One selection within {@code kit}, the vendor's test class. An empty chapter or method stands
   * for all of them.
   */
  record Pick(String kit, String chapter, String method) {}

  private static volatile List<Pick> latest = List.of();

  private Picks() {}

  static void set(List<Pick> picks) {
    latest = List.copyOf(picks);
  }

  /** Returns whether a rule was picked, either alone, with its chapter or with its whole kit. */
  public static boolean isPicked(Class<?> kit, String chapter, String method) {
    return latest.stream()
        .filter(pick -> pick.kit().equals(kit.getName()))
        .filter(pick -> pick.chapter().isEmpty() || pick.chapter().equals(chapter))
        .anyMatch(pick -> pick.method().isEmpty() || pick.method().equals(method));
  }
}
