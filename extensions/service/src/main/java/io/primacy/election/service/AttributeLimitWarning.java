package io.primacy.election.service;

import io.primacy.election.Elections;
import io.primacy.election.internal.admin.Internals;
import io.primacy.election.internal.text.LogWriter;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Warns once that a candidacy has no room for an attribute that the node adds. Any thread may use
 * this class, including the event loop.
 */
final class AttributeLimitWarning {

  private static final Logger LOG = System.getLogger(ElectionService.class.getName());

  private final LogWriter log;
  private final String electionDescription;
  private final AtomicBoolean hasWarned = new AtomicBoolean();

  AttributeLimitWarning(Elections elections, String electionDescription) {
    this.log = Internals.log(elections);
    this.electionDescription = electionDescription;
  }

  void warnOnce(String attribute, int limit) {
    if (!hasWarned.getAndSet(true)) {
      String warning =
          ("This node cannot publish the attribute '%s' in %s, because a candidacy has at most %d"
                  + " attributes. Remove some of yours to leave room for 'health', 'boost' and"
                  + " 'primacy.work'.")
              .formatted(attribute, electionDescription, limit);
      log.write(() -> LOG.log(Level.WARNING, warning));
    }
  }
}
