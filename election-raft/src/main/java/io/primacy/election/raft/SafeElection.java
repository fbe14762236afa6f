package io.primacy.election.raft;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jgroups.Address;
import org.jgroups.EmptyMessage;
import org.jgroups.Message;
import org.jgroups.View;
import org.jgroups.protocols.raft.ELECTION2;
import org.jgroups.protocols.raft.RaftHeader;
import org.jgroups.protocols.raft.election.BaseElection;
import org.jgroups.protocols.raft.election.LeaderElected;
import org.jgroups.protocols.raft.election.PreVoteRequest;
import org.jgroups.protocols.raft.election.PreVoteResponse;
import org.jgroups.protocols.raft.election.VoteRequest;
import org.jgroups.protocols.raft.election.VoteResponse;
import org.jgroups.raft.util.Utils;
import org.jgroups.util.MessageBatch;
import org.jspecify.annotations.Nullable;

/**
 * The leader election of JGroups-raft ("the library"), with fixes. Section numbers refer to the
 * Raft paper that {@link SafeRaft} cites.
 *
 * <p>Unlike in the paper, voters do not stand for election themselves. JGroups keeps a
 * <em>view</em>, the list of the connected voters, whose first member is the <em>coordinator</em>.
 * In each <em>round</em>, the coordinator begins a new term and requests votes. A vote reports the
 * voter's last entry. With the votes of a majority, the coordinator announces the voter with the
 * most recent log as leader.
 *
 * <p>The library can elect a voter that lacks committed entries. Suppose that A requests votes for
 * term 7. B's vote reports entry 40, but is delayed by a network partition. Meanwhile B and C elect
 * a leader in term 8, and commit entry 41. The old vote arrives during A's round for term 9. The
 * library counts it, and can announce A as leader, although A lacks entry 41. Here, a vote counts
 * only in its own term.
 *
 * <p>The paper assumes that no voter loses its term, vote or log (Figure 2). But suppose that only
 * B and C have entry 41, C is down, and B restarts with an empty disk. A and B are a majority, and
 * neither has the entry. So until B has caught up and is {@linkplain Admission admitted}, it sends
 * its vote for term 9 with the term -9. Such a vote does not count, and the election waits for C. B
 * also ignores all leaders until its {@link TermSurvey} is complete.
 *
 * <p>At a cluster's first start, all votes are of that kind; {@link Founding} says when they count.
 *
 * <p>Further fixes include:
 *
 * <ul>
 *   <li>A voter casts one vote at a time (§5.2), and none while it is accepting entries (§5.4.1).
 *   <li>No election is held while two processes have the same voter id.
 *   <li>The result is repeated, so that all voters learn it.
 *   <li>A voter that sends a message about an earlier term is told the current term (§5.1).
 * </ul>
 */
final class SafeElection extends ELECTION2 {

  private static final Logger LOG = System.getLogger(SafeElection.class.getName());

  /** The longest vote timeout, as a multiple of the first round's timeout. */
  private static final int MAX_VOTE_TIMEOUT_FACTOR = 16;

  /** Bounds how often two rival coordinators can overtake each other without a pause. */
  static final int MAX_ABANDONED_ROUNDS = 10;

  private final SafeRaft safeRaft;
  private final Admission admission;
  private final TermSurvey termSurvey = new TermSurvey();
  private final Duration leaderlessTimeout;
  // All votes in the term roundTerm, whether they count or not. Guarded by the vote lock.
  private final Map<Address, VoteResponse> roundVotes = new HashMap<>();
  // The voters that have answered a pre-vote since the last tick.
  private final Set<Address> preVoters = ConcurrentHashMap.newKeySet();
  private final Object viewLock = new Object(); // Held while a new view is handled.

  private volatile boolean stopRequested;
  private volatile boolean hasEverKnownLeader;
  private int abandonedRounds; // Guarded by the vote lock.
  // The last round that had a late vote or was abandoned. Guarded by the vote lock.
  private long lastLateVoteTerm;
  private volatile long firstVoteTimeout;
  private long roundTerm; // Guarded by the vote lock.
  // When the leaderless timeout began. It restarts while a leader exists or none can be elected.
  private volatile long lastLeaderNanos = System.nanoTime();

  /**
   * Creates the election protocol for one channel.
   *
   * @param leaderlessTimeout how long the voters may be without a leader before the election is
   *     repeated
   */
  SafeElection(SafeRaft safeRaft, Admission admission, Duration leaderlessTimeout) {
    setId(ELECTION_ID);
    this.safeRaft = safeRaft;
    this.admission = admission;
    this.leaderlessTimeout = leaderlessTimeout;
  }

  @Override
  public void start() throws Exception {
    firstVoteTimeout = voteTimeout();
    super.start();
  }

  /**
   * Re-announces the election result, or restarts the election if there has been no leader for too
   * long. Must be called regularly.
   *
   * <p>The library sends the result only once, and a voter that has another view at that moment
   * ignores it. If that is the elected voter itself, there would be no leader until the view
   * changes (§5.2).
   *
   * <p>The library replaces a leader that has left the view only when every voter has answered a
   * pre-vote, which a voter with a hung disk never does. Here, a majority is enough. If fewer
   * answer, the others may still follow that leader behind a cut link, and a new term would depose
   * it.
   */
  void tick() {
    askForTerms();
    View currentView = view;
    Address leader = safeRaft.leader();
    long now = System.nanoTime();
    boolean majorityHasAnswered = preVoters.size() >= safeRaft.majority();
    preVoters.clear();
    if (leader != null) {
      hasEverKnownLeader = true;
    }
    if (currentView == null
        || !isViewCoordinator()
        || !isMajorityAvailable()
        || safeRaft.hasFailed()) {
      // This voter cannot hold an election at the moment.
      lastLeaderNanos = now;
    } else if (leader != null && currentView.containsMember(leader)) {
      lastLeaderNanos = now;
      voteTimeout(firstVoteTimeout);
      sendLeaderElectedMessage(leader, safeRaft.currentTerm());
    } else if (now - lastLeaderNanos > leaderlessTimeout.toNanos()
        && !safeRaft.hasDuplicates(currentView)) {
      if (leader == null || majorityHasAnswered) {
        lastLeaderNanos = now;
        startVotingThread();
      } else {
        requestPreVotes();
      }
    }
  }

  /*
   * Unlike the library's request, this one is not sent out of band. Otherwise each repetition would
   * block another thread of a voter with a hung disk.
   */
  private void requestPreVotes() {
    down_prot.down(new EmptyMessage(null).putHeader(id, new PreVoteRequest()));
  }

  /**
   * Returns whether the other voters may depend on this voter, as their leader or as the
   * coordinator of elections. A voter that knows no leader may have been elected without hearing of
   * it.
   */
  boolean isNeededByOthers() {
    return safeRaft.isLeader()
        || safeRaft.leader() == null
        || (view != null && isViewCoordinator());
  }

  /*
   * All callers read the leader first and then the term. If the term has changed in between, this
   * leader was not elected in it, so the result is not sent (§5.2).
   */
  @Override
  protected void sendLeaderElectedMessage(Address leader, long term) {
    LeaderElected known = safeRaft.termAndLeader();
    if (known.leader() != null && known.leader().equals(leader) && known.currTerm() == term) {
      super.sendLeaderElectedMessage(leader, term);
    }
  }

  /*
   * Drops a leader's message unless this voter leads in the message's term. The term can change
   * while a leader builds a message, and the library adds the term last. A follower that accepted
   * such a message would reject the leader that was really elected in that term (§5.2).
   */
  @Override
  public @Nullable Object down(Message message) {
    RaftHeader header = message.getHeader(safeRaft.getId());
    if (!SafeRaft.isFromLeader(header)) {
      return super.down(message);
    }
    return safeRaft.leadsIn(header.currTerm())
        ? super.down(safeRaft.originAsLeader().addTo(message))
        : null;
  }

  @Override
  public @Nullable Object up(Message message) {
    return isFromUnconfirmedLeader(message) ? null : super.up(message);
  }

  @Override
  public void up(MessageBatch batch) {
    for (Iterator<Message> messages = batch.iterator(); messages.hasNext(); ) {
      if (isFromUnconfirmedLeader(messages.next())) {
        messages.remove();
      }
    }
    super.up(batch);
  }

  /*
   * Returns whether the message is from a leader that this voter may not follow yet. Such a message
   * can be dropped, because a leader resends what is not acknowledged.
   */
  private boolean isFromUnconfirmedLeader(Message message) {
    RaftHeader header = message.getHeader(safeRaft.getId());
    if (!SafeRaft.isFromLeader(header) || mayFollow()) {
      return false;
    }
    termSurvey.recordLeaderMessage(
        header.currTerm(), LogOrigin.of(message).orElse(LogOrigin.EMPTY).committed());
    return !mayFollow();
  }

  /** Returns false while this voter cannot tell the current leader from a deposed one. */
  boolean mayFollow() {
    return admission.isAdmitted() || termSurvey.isComplete(safeRaft.members().size());
  }

  /*
   * Runs the TermSurvey by sending messages with term -1. All releases answer a message about an
   * earlier term with their current term.
   */
  private void askForTerms() {
    View currentView = view;
    if (currentView == null || mayFollow()) {
      return;
    }
    for (Address other : currentView) {
      if (!other.equals(local_addr) && termSurvey.awaitsResponseFrom(Utils.extractRaftId(other))) {
        down_prot.down(new EmptyMessage(other).putHeader(id, new LeaderElected(null).currTerm(-1)));
      }
    }
  }

  /*
   * Records a response to the TermSurvey. A broadcast does not count, because it may have been sent
   * before this voter lost its log.
   */
  private void recordSurveyResponse(Message message, RaftHeader header) {
    if (header instanceof LeaderElected
        && header.currTerm() >= 0
        && message.getDest() != null
        && !mayFollow()) {
      String voter = Utils.extractRaftId(message.getSrc());
      if (safeRaft.members().contains(voter) && !voter.equals(safeRaft.raftId())) {
        termSurvey.recordResponse(voter);
      }
    }
  }

  /*
   * The library sets the "running" flag of its voting thread before it starts the thread. If the
   * process is out of threads, the flag would stay set, and this coordinator would never hold an
   * election again.
   */
  @Override
  public synchronized BaseElection startVotingThread() {
    try {
      return super.startVotingThread();
    } catch (OutOfMemoryError noThread) {
      markVotingThreadStopped();
      LOG.log(
          Level.WARNING,
          "The voter %s cannot begin an election, because no thread can be created; trying again"
              .formatted(safeRaft.raftId()));
      return this;
    }
  }

  /*
   * Only a round of voting can clear the "running" flag. So this method runs a round on the calling
   * thread, with an interrupt pending. The round consumes the interrupt and ends at once.
   */
  private void markVotingThreadStopped() {
    boolean wasInterrupted = Thread.currentThread().isInterrupted();
    Thread.currentThread().interrupt();
    super.runVotingProcess();
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void stop() {
    stopRequested = true;
    super.stop();
  }

  /*
   * Ends the voting thread, by interrupting it, where the library would continue. After stop(), it
   * would vote forever on a closed channel. On a former coordinator, its rounds and those of the
   * new coordinator could overtake each other forever, electing nobody (§5.2). And with a duplicate
   * in the view, no round can elect anybody.
   */
  @Override
  protected void runVotingProcess() {
    if (stopRequested || !isViewCoordinator() || safeRaft.hasDuplicates(view)) {
      Thread.currentThread().interrupt();
    }
    super.runVotingProcess();
  }

  /*
   * Suspends elections while the view has two processes with the same id, which would give one
   * voter two votes. The check in NO_DUPES does not run when views merge (§5.2: one vote for each
   * server).
   */
  @Override
  protected void handleView(View next) {
    synchronized (viewLock) {
      if (SafeRaft.isStaleView(next, view)) {
        return;
      }
      if (safeRaft.hasDuplicates(next)) {
        view = next;
        stopVotingThread();
        safeRaft.setLeaderAndTerm(null);
      } else {
        super.handleView(next);
        if (!admission.isAdmitted() && next.size() >= safeRaft.members().size()) {
          // A round that began without the last voter cannot found a cluster. Begin the next now.
          getVotes().reset();
        }
      }
    }
    askForTerms();
  }

  @Override
  protected void handleMessage(Message message, RaftHeader header) {
    if (header instanceof PreVoteResponse) {
      preVoters.add(message.getSrc());
    }
    if (!safeRaft.hasFailed()) {
      boolean abandonsRound;
      synchronized (safeRaft.voteLock()) {
        if (safeRaft.hasFailed()) {
          // Raft failed while this thread waited for the lock, for example behind a hung disk. The
          // next channel may already be using the log.
          return;
        }
        if (header instanceof VoteResponse vote) {
          countVote(message.getSrc(), vote);
        } else if (hasStaleTerm(header)
            || isForDecidedElection(header)
            || hasVotedForAnother(message.getSrc(), header)) {
          sendCurrentTerm(message.getSrc());
        } else {
          adoptTerm(header);
          super.handleMessage(message, header);
        }
        recordSurveyResponse(message, header);
        abandonsRound = isRefusalOfRound(message, header) && mayAbandonRound();
        if (abandonsRound) {
          abandonedRounds++;
          // Late votes of an abandoned round must not lengthen the vote timeout.
          lastLateVoteTerm = header.currTerm();
        }
      }
      if (abandonsRound) {
        // The votes must not be reset while determineLeader() compares the logs.
        synchronized (viewLock) {
          getVotes().reset();
        }
      }
    }
  }

  /*
   * Returns whether another voter has refused to vote in the current round. It does so by sending
   * its term without a leader; see sendCurrentTerm().
   */
  private boolean isRefusalOfRound(Message message, RaftHeader header) {
    return header instanceof LeaderElected answer
        && answer.leader() == null
        && answer.currTerm() == safeRaft.currentTerm()
        && safeRaft.leader() == null
        && !local_addr.equals(message.getSrc())
        && !getVotes().hasAllResponses();
  }

  /*
   * Returns whether a refused round may be abandoned, so that the next one begins at once. A
   * restarted coordinator may request votes for a term that the other voters have already used, and
   * the library would wait for those votes until its timeout. Abandoning is safe, because the round
   * elects nobody. Only an admitted voter abandons a round, because any other voter cannot tell a
   * refusal from a response to its TermSurvey.
   */
  private boolean mayAbandonRound() {
    return !hasEverKnownLeader && admission.isAdmitted() && abandonedRounds < MAX_ABANDONED_ROUNDS;
  }

  private boolean hasVotedForAnother(Address candidate, RaftHeader header) {
    Address chosen = safeRaft.votedFor();
    return header instanceof VoteRequest
        && header.currTerm() == safeRaft.currentTerm()
        && chosen != null
        && !chosen.equals(candidate);
  }

  private boolean hasStaleTerm(RaftHeader header) {
    return (header instanceof LeaderElected || header instanceof VoteRequest)
        && header.currTerm() < safeRaft.currentTerm();
  }

  /* §5.2: an entry proves that its term has a leader, even if this voter has lost its vote. */
  private boolean isForDecidedElection(RaftHeader header) {
    return header instanceof VoteRequest
        && header.currTerm() == safeRaft.currentTerm() // A later term must not wait for the disk.
        && header.currTerm() == safeRaft.termAt(safeRaft.lastAppended());
  }

  /*
   * Tells a voter with a stale term the current one; the library would not answer. Without this, a
   * voter whose term rose in an inconclusive election ignores all others, and if they consider it
   * their leader, the cluster never has a leader again (§5.1).
   */
  private void sendCurrentTerm(Address recipient) {
    down_prot.down(new EmptyMessage(recipient).putHeader(id, safeRaft.termAndLeader()));
  }

  /*
   * Adopts an announced leader's term, which the library ignores if that leader is outside its
   * view. No other voter can lead in that term, so a new election need not wait (§5.1).
   */
  private void adoptTerm(RaftHeader header) {
    // currentTerm(term) returns a positive number if it has raised this voter's term.
    if (header instanceof LeaderElected && safeRaft.currentTerm(header.currTerm()) > 0) {
      // Backdate the timeout, so that the next tick() can start an election.
      lastLeaderNanos = System.nanoTime() - leaderlessTimeout.toNanos();
    }
  }

  @Override
  protected void sendVoteResponse(Address to, long term, long lastTerm, long lastIndex) {
    admission.recordVote(term);
    termSurvey.recordVote(term);
    super.sendVoteResponse(to, admission.isAdmitted() ? term : -term, lastTerm, lastIndex);
  }

  /*
   * Counts a vote only if it is for the current term. The library also counts votes of earlier
   * rounds, but their voters may have voted again since. A leader needs a majority within one term
   * (§5.2).
   */
  private void countVote(Address voter, VoteResponse vote) {
    long term = Math.abs(vote.currTerm());
    if (term != safeRaft.currentTerm()) {
      waitLongerForVotes(term);
      return;
    }
    if (term != roundTerm) {
      roundTerm = term;
      roundVotes.clear();
    }
    roundVotes.put(voter, vote);
    if (Founding.isAdmitted(vote)) {
      getVotes().add(voter, vote);
    }
    if (Founding.countsAllVotes(roundVotes.values(), safeRaft.members().size())) {
      roundVotes.forEach(getVotes()::add);
    }
  }

  /*
   * The library compares only the logs of voters that are still in the view. Unless those are a
   * majority by themselves, the best of them may lack committed entries (§5.4.1). If votes of
   * unadmitted voters count, any one voter may have the only log, so all must be present. A
   * duplicate may have arrived during the election, and would give its voter a second vote (§5.2).
   *
   * Returns null if nobody is elected; the library then begins another round.
   */
  @Override
  protected @Nullable Address determineLeader() {
    synchronized (viewLock) {
      // Votes still arrive. In this order, no unadmitted vote is present without being noticed.
      long present = getVotes().getValidResults().stream().filter(view::containsMember).count();
      boolean areAdmitted =
          getVotes().getResults().values().stream()
              .allMatch(vote -> vote == null || Founding.isAdmitted(vote));
      int needed = areAdmitted ? safeRaft.majority() : safeRaft.members().size();
      return present >= needed && !safeRaft.hasDuplicates(view) ? super.determineLeader() : null;
    }
  }

  /*
   * Doubles the vote timeout after a late vote. A voter saves its vote before it sends it, so if
   * its disk is slower than a round, rounds of that length would never elect a leader (§5.6). For
   * example, a timeout of 1.25 s grows to 2.5 s, then 5 s, and at most 20 s.
   */
  private void waitLongerForVotes(long term) {
    if (term > lastLateVoteTerm && safeRaft.leader() == null) {
      lastLateVoteTerm = term;
      voteTimeout(Math.min(voteTimeout() * 2, firstVoteTimeout * MAX_VOTE_TIMEOUT_FACTOR));
    }
  }
}
