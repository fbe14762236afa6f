package io.primacy.lab.cluster;

import io.primacy.election.Contender;
import io.primacy.election.EndReason;
import io.primacy.election.Leadership;
import io.primacy.election.node.console.EventSink;
import io.primacy.election.node.console.NodeEvent;
import io.primacy.election.service.NodeExtension;
import io.primacy.election.service.NodeStatus;
import io.primacy.election.tck.internal.history.Event.Kind;
import io.primacy.election.tck.internal.history.HistoryFile;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Appends to the ledger at short intervals while its node leads.
 *
 * <p>It makes one mistake on purpose. A process can be suspended between the check of its
 * leadership and the append, and no library can prevent that. To show this in every run, a writer
 * that has lost its leadership appends once more with its old token, without a check. The ledger
 * must refuse this append if another leader has written.
 */
final class LedgerWriter implements Contender, NodeExtension {

  private static final Duration APPEND_LIMIT = Duration.ofSeconds(2);

  /**
   * Records for {@code HistoryChecker} what one run of a node observes.
   *
   * @param member the run of the node, for example {@code n1#2}
   */
  record Recorder(HistoryFile history, String member, String election) {

    /** Records whether the leadership is held now, and returns that. */
    boolean sample(Leadership leadership) {
      return history.sampleNow(member, leadership);
    }

    void add(Kind kind, long token, String detail) {
      history.add(member, election, kind, token, detail);
    }

    void add(Kind kind, long token, long number) {
      long now = HistoryFile.now();
      history.add(
          io.primacy.election.tck.internal.history.Event.at(now, member, election, kind, token, "")
              .withNumber(number));
    }

    private void add(Ledger.Outcome outcome, long begin, long end) {
      history.add(
          new io.primacy.election.tck.internal.history.Event(
              begin,
              end,
              member,
              election,
              outcome.accepted() ? Kind.ACCEPTED : Kind.REFUSED,
              outcome.entry().token(),
              outcome.accepted()
                  ? outcome.entry().sequence()
                  : io.primacy.election.tck.internal.history.Event.NONE,
              ""));
    }
  }

  private final String node;
  private final Ledger ledger;
  private final Duration interval;
  private final EventSink events;
  private final @Nullable Recorder recorder;
  private @Nullable Term term; // Confined to the callbacks.
  private volatile @Nullable NodeStatus status;

  LedgerWriter(
      String node,
      Ledger ledger,
      Duration interval,
      EventSink events,
      @Nullable Recorder recorder) {
    this.node = node;
    this.ledger = ledger;
    this.interval = interval;
    this.events = events;
    this.recorder = recorder;
  }

  @Override
  public void open(NodeStatus node) {
    status = node;
  }

  @Override
  public void granted(Leadership leadership) {
    long token = leadership.token().value();
    if (recorder != null) {
      recorder.add(Kind.GRANTED, token, leadership.remaining().toNanos());
    }
    try {
      term = new Term(leadership);
      term.thread.start(); // Throws if the process cannot create a thread.
    } finally {
      if (recorder != null) {
        recorder.add(Kind.GRANTED_RETURNED, token, "");
      }
    }
  }

  @Override
  public void revoked(Leadership leadership, EndReason reason) throws InterruptedException {
    long token = leadership.token().value();
    if (recorder != null) {
      recorder.sample(leadership);
      recorder.add(Kind.REVOKED, token, reason.name());
    }
    try {
      if (term != null) {
        term.end(reason);
      }
    } finally {
      if (recorder != null) {
        recorder.add(Kind.REVOKED_RETURNED, token, reason.name());
      }
    }
  }

  private boolean isHeld(Leadership leadership) {
    return recorder == null ? leadership.isHeld() : recorder.sample(leadership);
  }

  private static NodeEvent appended(long token, long sequence, String id, long leaseMillis) {
    return NodeEvent.of(
            "appended", "appended " + id + " as entry " + sequence + " with token " + token)
        .with("token", token)
        .with("sequence", sequence)
        .with("id", id)
        .with("leaseMillis", leaseMillis);
  }

  private static NodeEvent refused(long token, long highest, String id) {
    return NodeEvent.of(
            "refused",
            "append " + id + " was refused: token " + token + " is lower than " + highest)
        .with("token", token)
        .with("highest", highest)
        .with("id", id);
  }

  private static NodeEvent broken(String message) {
    return NodeEvent.of("broken", "cannot write to the ledger: " + message)
        .with("message", message);
  }

  private long leaseMillis() {
    NodeStatus node = status;
    return node == null ? 0 : node.session().lease().toMillis();
  }

  /** The appends during one leadership. */
  private final class Term {

    private final Leadership leadership;
    private final Thread thread;
    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile boolean orderly; // Written before the latch opens.
    private int count; // Confined to the thread.

    Term(Leadership leadership) {
      this.leadership = leadership;
      this.thread = Threads.daemon("ledger-" + leadership.token(), this::run);
    }

    void end(EndReason reason) throws InterruptedException {
      orderly = reason.isOrderly();
      ended.countDown();
      thread.join(APPEND_LIMIT.toMillis());
    }

    private void run() {
      try {
        do {
          if (!isHeld(leadership)) {
            append(); // The deliberate mistake, see above.
            return;
          }
          append();
        } while (!ended.await(interval.toMillis(), TimeUnit.MILLISECONDS));
        if (!orderly) {
          append(); // The same mistake: the callback came before the next check.
        }
      } catch (IOException e) {
        events.accept(broken(e.toString()));
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
    }

    private void append() throws IOException {
      long token = leadership.token().value();
      count++;
      String id = node + "-" + token + "-" + count;
      Ledger.Outcome outcome;
      if (recorder == null) {
        outcome = ledger.append(token, node, id);
      } else {
        recorder.sample(leadership);
        long begin = HistoryFile.now();
        outcome = ledger.append(token, node, id);
        recorder.add(outcome, begin, HistoryFile.now());
        recorder.sample(leadership);
      }
      events.accept(
          outcome.accepted()
              ? appended(token, outcome.entry().sequence(), id, leaseMillis())
              : refused(token, outcome.entry().highest(), id));
    }
  }
}
