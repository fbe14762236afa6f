package io.primacy.election.raft;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jgroups.Address;
import org.jgroups.Event;
import org.jgroups.protocols.PingData;
import org.jgroups.protocols.TCPPING;
import org.jgroups.util.NameCache;
import org.jgroups.util.Responses;
import org.jspecify.annotations.Nullable;

/**
 * Lets voters that start together form their group at once. The library cannot count the voters, so
 * it waits out its join timeout before the one with the lowest address becomes the coordinator.
 * Here, that voter stops waiting when all others have answered that they are starting too, and then
 * tells them to join. Nothing changes while a voter is missing, or if one already has a group.
 */
class CountingDiscovery extends TCPPING {

  private static final long FIRST_PAUSE_MILLIS = 20;

  private final List<String> otherVoters;
  private final Set<String> answered = new HashSet<>(); // Guarded by this.
  private @Nullable Responses search; // All attempts to join wait for the first. Guarded by this.
  private boolean isAskingAgain; // Guarded by this.
  private volatile List<Address> waitingToJoin = List.of();

  CountingDiscovery(List<String> otherVoters) {
    this.otherVoters = otherVoters;
  }

  @Override
  public @Nullable Object down(Event event) {
    Object result = super.down(event);
    if (event.getType() == Event.FIND_INITIAL_MBRS) {
      searchBegan((Responses) result);
    } else if (event.getType() == Event.BECOME_SERVER) {
      inviteOthers();
    }
    return result;
  }

  private synchronized void searchBegan(Responses responses) {
    if (search == null) {
      search = responses;
      count();
    }
  }

  /* The library also adds the sender of each request, but only an answer overwrites. */
  @Override
  protected void addResponse(PingData voter, boolean isAnswer) {
    super.addResponse(voter, isAnswer);
    if (!is_server) {
      heard(voter.getLogicalName(), isAnswer && !voter.isServer());
    }
  }

  private synchronized void heard(@Nullable String voter, boolean saysItStarts) {
    if (saysItStarts && voter != null && otherVoters.contains(voter)) {
      answered.add(voter);
    }
    count();
  }

  private synchronized void count() {
    Responses open = search;
    if (open == null || open.isDone()) {
      return;
    }
    List<PingData> found = new ArrayList<>();
    open.forEach(found::add);
    if (found.stream().anyMatch(PingData::isServer)
        || !found.stream().map(PingData::getLogicalName).toList().containsAll(otherVoters)) {
      return;
    }
    List<Address> addresses = found.stream().map(PingData::getAddress).toList();
    if (answered.containsAll(otherVoters)
        && addresses.stream().allMatch(other -> local_addr.compareTo(other) <= 0)) {
      waitingToJoin = addresses;
      open.done();
    } else if (!isAskingAgain) {
      isAskingAgain = true;
      timer.execute(() -> askAgain(open, FIRST_PAUSE_MILLIS));
    }
  }

  /*
   * A request does not show whether its sender has a group, so later voters must be asked again.
   * Messages are lost when two voters connect to each other at the same moment. The library ends the
   * search after its last attempt to join.
   */
  private void askAgain(Responses open, long pauseMillis) {
    if (!open.isDone()) {
      super.findMembers(null, true, open);
      timer.schedule(() -> askAgain(open, 2 * pauseMillis), pauseMillis, TimeUnit.MILLISECONDS);
    }
  }

  /* Nobody should join before the first view has reached all protocols. The invitation follows. */
  @Override
  protected void sendDiscoveryResponse(List<PingData> answer, Address to) {
    if (!waitingToJoin.contains(to)) {
      super.sendDiscoveryResponse(answer, to);
    }
  }

  /* An ordinary answer, so earlier releases understand it. */
  private void inviteOthers() {
    List<Address> invited = waitingToJoin;
    waitingToJoin = List.of();
    for (Address other : invited) {
      sendDiscoveryResponse(
          local_addr,
          transport.getPhysicalAddressFromCache(local_addr),
          NameCache.get(local_addr),
          other,
          is_coord);
    }
  }
}
