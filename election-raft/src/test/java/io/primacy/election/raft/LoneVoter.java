package io.primacy.election.raft;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jgroups.Address;
import org.jgroups.EmptyMessage;
import org.jgroups.Message;
import org.jgroups.View;
import org.jgroups.protocols.raft.RAFT;
import org.jgroups.protocols.raft.RaftHeader;
import org.jgroups.stack.Protocol;
import org.jgroups.util.ExtendedUUID;
import org.jgroups.util.Util;

/**
 * The voter "a", connected to nobody. A test supplies its views and the messages of the others. The
 * voter resends nothing by itself, so that a test can count its messages on a busy machine too.
 */
final class LoneVoter implements AutoCloseable {

  private static final Duration NEVER = Duration.ofHours(1);

  final Address self = address("a");
  final DurableLog log;
  final SafeRaft raft;
  final SafeElection election;
  private final List<Message> sent = new CopyOnWriteArrayList<>();

  LoneVoter(Path directory, String... members) throws Exception {
    this(directory, NEVER, members);
  }

  LoneVoter(Path directory, Duration leaderlessTimeout, String... members) throws Exception {
    this(directory, leaderlessTimeout, NEVER, members);
  }

  private LoneVoter(
      Path directory, Duration leaderlessTimeout, Duration resendInterval, String... members)
      throws Exception {
    log = DurableLog.open(directory, Formats.NEWEST);
    LogApplier machine =
        new LogApplier(new ReplicatedRecords(Formats.NEWEST), new SingleVoterTest.Silent());
    log.replayInto(machine);
    raft = new SafeRaft(machine, log, () -> {});
    raft.raftId("a").members(List.of(members)).synchronous(true);
    raft.resendInterval(resendInterval.toMillis());
    election = new SafeElection(raft, Admission.load(directory), leaderlessTimeout);
    raft.setAddress(self);
    raft.setDownProtocol(election);
    election.setAddress(self);
    election.setUpProtocol(raft);
    election.setDownProtocol(
        new Protocol() {
          @Override
          public Object down(Message message) {
            sent.add(message);
            return null;
          }
        });
    raft.init();
    election.init();
    raft.start();
    election.start();
  }

  /** As in production, one thread resends entries and handles the answers, so they cannot race. */
  static LoneVoter resending(Path directory, String... members) throws Exception {
    LoneVoter voter = new LoneVoter(directory, NEVER, Duration.ofMillis(100), members);
    voter.raft.synchronous(false);
    return voter;
  }

  static Address address(String id) {
    return ExtendedUUID.randomUUID(id).put(RAFT.raft_id_key, Util.stringToBytes(id));
  }

  /** The first member coordinates the elections. */
  void see(long viewId, Address... members) {
    View view = View.create(members[0], viewId, members);
    election.handleView(view);
    raft.handleView(view);
  }

  void receiveAboutElection(Address from, RaftHeader header) {
    election.up(new EmptyMessage(self).src(from).putHeader(election.getId(), header));
  }

  /** The messages with such a header that it has sent. */
  List<Message> sent(Class<? extends RaftHeader> type) {
    return sent.stream()
        .filter(message -> message.getHeaders().values().stream().anyMatch(type::isInstance))
        .toList();
  }

  @Override
  public void close() {
    election.stop();
    raft.stop();
    log.closeFiles();
  }
}
