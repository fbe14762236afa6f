package io.primacy.lab.torture;

import io.primacy.lab.cluster.Timeline;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Who led, and when nobody did, as the accepted appends to the ledger show it. */
record Leaders(Timeline timeline) {

  /** The node that appended last. */
  String currentLeader() {
    return appends(0).reduce((first, second) -> second).orElseThrow().entry().node();
  }

  /** The number of leaderships so far. */
  long count() {
    return appends(0).map(append -> append.entry().token()).distinct().count();
  }

  /** The lease that a leader reported last. */
  Duration lease(String node) {
    return Timeline.only(timeline.events(), Timeline.NodeEvent.class)
        .filter(event -> event.node().equals(node) && event.name().equals("appended"))
        .reduce((first, second) -> second)
        .map(event -> event.details().path("leaseMillis").asLong())
        .map(Duration::ofMillis)
        .orElseThrow();
  }

  /**
   * The longest time without a leader since an earlier point in the timeline.
   *
   * @param from the number of events before that point
   * @param begin the time of that point
   */
  Duration longestGap(int from, Duration begin) {
    Duration longest = Duration.ZERO;
    Duration last = begin;
    for (Timeline.Accepted append : appends(from).toList()) {
      Duration gap = append.at().minus(last);
      longest = gap.compareTo(longest) > 0 ? gap : longest;
      last = append.at();
    }
    return longest;
  }

  private Stream<Timeline.Accepted> appends(int from) {
    List<Timeline.Event> events = timeline.events();
    return Timeline.only(events.subList(from, events.size()), Timeline.Accepted.class);
  }
}
