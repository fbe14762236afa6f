package io.primacy.election.atomix;

import static io.primacy.testing.Await.await;

import io.atomix.cluster.MemberId;
import io.atomix.protocols.raft.partition.impl.RaftServerCommunicator;
import io.atomix.protocols.raft.protocol.VoteRequest;
import io.atomix.protocols.raft.storage.log.entry.InitializeEntry;
import io.atomix.protocols.raft.storage.log.entry.KeepAliveEntry;
import io.primacy.election.atomix.Network.StaticMembership;
import io.primacy.election.atomix.Readmission.TermFile;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.spi.embedded.VoterAddress;
import io.primacy.election.tck.internal.wire.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** The voter "n1" of three, whose peers never run. A test sends and answers messages for them. */
final class LoneVoter implements AutoCloseable {

  static final MemberId N1 = MemberId.from("n1");
  static final MemberId N2 = MemberId.from("n2");
  static final MemberId W = MemberId.from("w");

  private final TestVoters voters = TestVoters.of("n1", "n2", "w").with("segment-size", "131072");
  private final EventLoop loop = Environment.system().newLoop("peers");
  private final List<Network> networks = new ArrayList<>();

  /** Starts the voter with a new directory. */
  LoneVoter() throws IOException {
    voters.start("n1");
  }

  /** Restarts the voter as one that has used a term, and must reach an index before it votes. */
  void restartAt(long term, long requiredIndex) throws IOException {
    voters.stop("n1");
    termFile().write(term + " " + requiredIndex);
    voters.start("n1");
    await("it has adopted its term").until(() -> raft().getTerm() == term);
  }

  void restart() {
    voters.stop("n1");
    voters.start("n1");
  }

  AtomixVoter voter() {
    return voters.voter("n1").voter();
  }

  SafeRaftContext raft() {
    return (SafeRaftContext) voters.raft("n1");
  }

  TermFile termFile() {
    return new TermFile(voters.directory("n1"));
  }

  Path log() {
    return voters.directory("n1").resolve("log");
  }

  void onRaftThread(Consumer<SafeRaftContext> task) {
    CompletableFuture.runAsync(() -> task.accept(raft()), raft().getThreadContext()).join();
  }

  /** Appends small entries of term 1. */
  void append(int count) {
    for (int i = 0; i < count; i++) {
      onRaftThread(raft -> raft.getLogWriter().append(new InitializeEntry(1, 1)));
    }
  }

  /** Appends entries of term 1 until the second segment has one. */
  void fillSegment() {
    long[] numbers = new long[1000];
    Arrays.fill(numbers, Long.MAX_VALUE);
    while (!Files.exists(log().resolve("election-2.log"))) {
      onRaftThread(raft ->
          raft.getLogWriter()
              .append(new KeepAliveEntry(1, 1, numbers, numbers.clone(), numbers.clone())));
    }
  }

  /** Lets a peer introduce itself, report its term and its last index, and answer nothing else. */
  void report(MemberId peer, String position) {
    VoterAddress address = new VoterAddress(peer.id(), "127.0.0.1", voters.port(peer.id()));
    Network network = listen(StaticMembership.ofVoter(address, List.of(address)));
    network.enableIdentityCheck(() -> ""); // It belongs to no cluster yet.
    network
        .messenger()
        .subscribe(
            LogPosition.SUBJECT,
            bytes -> bytes,
            question -> CompletableFuture.completedFuture(position),
            TestVoters::bytes);
  }

  /** Returns whether the voter grants its vote to a candidate with the best possible log. */
  boolean grantsVote(MemberId candidate, long term) {
    return peers().vote(N1, voteRequest(candidate, term)).join().voted();
  }

  static VoteRequest voteRequest(MemberId candidate, long term) {
    return new VoteRequest(term, candidate.id(), 1_000_000, 1_000_000);
  }

  /** Returns a sender of Raft's messages to the voter. */
  RaftServerCommunicator peers() {
    Network network =
        listen(
            StaticMembership.ofClient(
                "peers",
                new VoterAddress("client", "127.0.0.1", FreePorts.one()),
                List.of(new VoterAddress("n1", "127.0.0.1", voters.port("n1")))));
    return new RaftServerCommunicator(AtomixVoter.GROUP, KnownTypes.PROTOCOL, network.messenger());
  }

  private Network listen(StaticMembership membership) {
    Network network =
        Network.open(
            "primacy", membership, "127.0.0.1", Optional.empty(), Duration.ofMinutes(1), loop);
    networks.add(network);
    return network;
  }

  @Override
  public void close() {
    networks.forEach(Network::close);
    voters.close();
    loop.close();
  }
}
