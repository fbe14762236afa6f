package io.primacy.voters.sites;

import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;

/** One site's part of a store. The site's process creates it with a public constructor. */
public interface SiteStore {

  ElectionProvider provider();

  /**
   * Starts the site's server, unless the node embeds it, and returns the provider's settings.
   *
   * @param addresses of all sites, in the same order everywhere
   */
  Map<String, String> start(String site, Map<String, String> addresses, Path directory)
      throws IOException;

  /** Whether this site's server leads the others. */
  boolean leads(ElectionBackend backend);

  /** The setting {@code members} of an embedded store. */
  static String members(Map<String, String> addresses) {
    return addresses.entrySet().stream()
        .map(site -> site.getKey() + "=" + site.getValue() + ":7800")
        .collect(Collectors.joining(","));
  }
}
