package io.primacy.election.internal;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * The database URLs whose TLS mode a command has chosen for its user. Only the store sees whether
 * that mode ends with a verified server, and a setting to tell it would become a promise.
 */
public final class ImpliedTls {

  private static final Set<String> URLS = ConcurrentHashMap.newKeySet();

  private ImpliedTls() {}

  /** Asks for a warning about the first unverified connection with this URL. */
  public static void watch(String url) {
    URLS.add(url);
  }

  /** Whether a warning is due for a matching URL. True only once for each. */
  public static boolean takeWarning(Predicate<String> matches) {
    return Set.copyOf(URLS).stream().filter(matches).anyMatch(URLS::remove);
  }
}
