package io.primacy.spring.internal.lifecycle;

import io.primacy.election.ElectionObserver;
import io.primacy.election.ElectionView;
import io.primacy.election.Elections;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Optional;

/** Logs each change of leader on the standbys. The leader logs its own leadership. */
final class StandbyLog implements ElectionObserver {

  private static final Logger LOG = System.getLogger("io.primacy.spring.StandbyLog");

  private final Elections elections;
  private Optional<String> leader = Optional.empty(); // Needs no lock, because calls never overlap.

  StandbyLog(Elections elections) {
    this.elections = elections;
  }

  @Override
  public void changed(ElectionView view) {
    Optional<String> newLeader = view.leader().map(ElectionView.Holder::node);
    if (!newLeader.equals(leader) && newLeader.filter(elections.node()::equals).isEmpty()) {
      newLeader.ifPresent(other ->
          LOG.log(Level.INFO, other + " leads " + view.election() + ". This instance stands by"));
    }
    leader = newLeader;
  }
}
