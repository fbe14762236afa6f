package io.primacy.election.tck.internal.junit;

import java.util.List;

/**
 * The rules and chapters that JUnit was last asked to run by name. Needs no class of JUnit's
 * launcher, which a build may keep in another class loader.
 */
public final class Picks {

  /** An empty chapter or method stands for all of them. */
  record Pick(String kit, String chapter, String method) {}

  private static volatile List<Pick> latest = List.of();

  private Picks() {}

  static void set(List<Pick> picks) {
    latest = List.copyOf(picks);
  }

  /** Whether a rule was picked, alone, with its chapter or with its whole kit. */
  public static boolean contain(Class<?> kit, String chapter, String method) {
    return latest.stream()
        .filter(pick -> pick.kit().equals(kit.getName()))
        .filter(pick -> pick.chapter().isEmpty() || pick.chapter().equals(chapter))
        .anyMatch(pick -> pick.method().isEmpty() || pick.method().equals(method));
  }
}
