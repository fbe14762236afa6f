package io.primacy.voters.sites;

import java.util.List;

/** The sites of an election's first master and of its standby. The third is its tie-breaker. */
record Pair(String master, String standby) {

  /** In the order in which they start. */
  static final List<String> SITES = List.of("a", "b", "c");

  static List<Pair> all() {
    return SITES.stream()
        .flatMap(master ->
            SITES.stream().filter(site -> !site.equals(master)).map(site -> new Pair(master, site)))
        .toList();
  }

  /** The election between the nodes that have this number in the two sites. */
  String election(int node) {
    return master + "-" + standby + "-" + node;
  }

  String roleOf(String site) {
    if (site.equals(master)) {
      return "master";
    }
    return site.equals(standby) ? "standby" : "tie-breaker";
  }
}
