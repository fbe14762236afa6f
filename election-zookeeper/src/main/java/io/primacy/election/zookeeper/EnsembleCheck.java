package io.primacy.election.zookeeper;

import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.zookeeper.ServerSurvey.Membership;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.zookeeper.KeeperException.Code;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a node away from servers outside its ensemble, where it would elect a second leader.
 * ZooKeeper's client accepts any server for a new session, so this refuses one that
 *
 * <ol>
 *   <li>runs standalone, while this process has used an ensemble or another listed server belongs
 *       to one, or
 *   <li>lacks the {@linkplain NamespaceIdentity namespace} that earlier sessions have used.
 * </ol>
 *
 * <p>A new session is not used before that check. An existing one cannot move to another ensemble,
 * but it can move to a former member that has kept its data. So the first rule also applies to each
 * reconnection, in the background, because a lease may be running out.
 */
final class EnsembleCheck {

  private static final Logger LOG = System.getLogger(EnsembleCheck.class.getName());

  private final NamespaceIdentity namespace;
  private final ZookeeperErrors errors;
  private final EventLoop loop;
  private final Duration lease;
  private final Duration patience;
  private final Runnable dataMayDiffer;
  private final Set<String> warned = ConcurrentHashMap.newKeySet();
  private volatile boolean usedDoubtfulServer;
  private volatile boolean usedStandalone;
  private volatile boolean usedMember;

  /**
   * @param dataMayDiffer called before a connection is used, unless the previous one is known to
   *     have been with a member of an ensemble
   */
  EnsembleCheck(
      BackendContext context,
      Layout layout,
      ZookeeperErrors errors,
      EventLoop loop,
      Runnable dataMayDiffer) {
    this.namespace = new NamespaceIdentity(layout.space(), loop);
    this.errors = errors;
    this.loop = loop;
    this.lease = context.lease();
    // Leaves the first call some time, even if a listed address is silent.
    this.patience = context.callTimeout().multipliedBy(3).dividedBy(4);
    this.dataMayDiffer = dataMayDiffer;
  }

  /** Whether this process has used both a standalone server and a member of an ensemble. */
  boolean hasReturnedFromStandalone() {
    return usedStandalone && usedMember;
  }

  /**
   * Prepares the check of a connection that has just been made.
   *
   * @param use runs on ZooKeeper's event thread, and so in order with the connection's events
   * @param leave receives the reason to end the session, possibly after {@code use} has run
   */
  Visit visit(
      ZookeeperSession session,
      InetSocketAddress server,
      ServerSurvey survey,
      Runnable use,
      Consumer<String> leave) {
    return new Visit(session, server, survey, use, leave);
  }

  /** The check of one connection. Answers count only while that connection lasts. */
  final class Visit {

    private final ZookeeperSession session;
    private final InetSocketAddress server;
    private final ServerSurvey survey;
    private final Runnable use;
    private final Consumer<String> leave;
    private final CompletableFuture<Void> surveyed = new CompletableFuture<>();
    private final CompletableFuture<Void> accepted = new CompletableFuture<>();
    private final AtomicBoolean ended = new AtomicBoolean();
    private volatile @Nullable Membership role; // The latest answer.

    private Visit(
        ZookeeperSession session,
        InetSocketAddress server,
        ServerSurvey survey,
        Runnable use,
        Consumer<String> leave) {
      this.session = session;
      this.server = server;
      this.survey = survey;
      this.use = use;
      this.leave = leave;
    }

    /** Must be called on ZooKeeper's event thread. */
    void begin(boolean isNewSession) {
      if (isNewSession && (survey.listsSeveral() || namespace.isKnown())) {
        surveyed.thenRunAsync(this::compareNamespace, loop);
        loop.schedule(patience, () -> surveyed.complete(null)); // A later answer still counts.
      } else {
        accept();
      }
      askForRole();
    }

    void end() {
      ended.set(true);
    }

    private boolean isOver() {
      return ended.get() || !session.zooKeeper().getState().isAlive();
    }

    /* A standalone server cannot join an ensemble without a restart, which ends this connection. */
    private void askForRole() {
      if (!isOver()) {
        CompletableFuture<Membership> answer =
            role == Membership.ALONE
                ? survey.lookForEnsemble(server)
                : survey.membership(server, usedMember);
        answer.thenAccept(found -> loop.execute(() -> judge(found)));
      }
    }

    private void judge(Membership found) {
      if (isOver()) {
        return;
      }
      if (found == Membership.UNKNOWN && role == Membership.UNKNOWN) {
        warnOnce(
            " does not answer srvr, so this process cannot tell whether it belongs to the ensemble."
                + " Check its maxClientCnxns, and any proxy in front of it.");
      }
      role = found;
      accepted.thenRun(() -> noteUseOf(found));
      switch (found) {
        case MEMBER -> {
          if (usedStandalone && !usedMember && !accepted.isDone()) {
            namespace.forgetUnconfirmed();
          }
        }
        case UNKNOWN, ALONE -> loop.schedule(lease, this::askForRole);
        case OUTSIDER -> {
          namespace.forgetUnconfirmed();
          refuse(
              ServerSurvey.name(server)
                  + " runs standalone, and shares no data with the ensemble of the other listed"
                  + " servers, so this process does not use it. If they have the current data,"
                  + " have this server rebuilt. If only this server has it, stop the others, list only"
                  + " this one in primacy.election.zookeeper.connect, and restart this process.");
        }
      }
      surveyed.complete(null);
    }

    private void noteUseOf(Membership found) {
      if (found == Membership.MEMBER) {
        usedMember = true;
        usedDoubtfulServer = false;
        namespace.confirm();
      } else if (found != Membership.UNKNOWN) {
        usedStandalone = true;
      }
      if (found == Membership.ALONE) {
        warnOnce(
            " runs standalone, although primacy.election.zookeeper.connect lists several"
                + " servers. This process uses it until one of them answers as part of an ensemble."
                + " Meanwhile there can be two leaders, unless all nodes use this server. Correct"
                + " its zoo.cfg, or list only this server.");
      }
    }

    private void warnOnce(String aboutServer) {
      String warning = ServerSurvey.name(server) + aboutServer;
      if (warned.add(warning)) {
        LOG.log(Level.WARNING, warning);
      }
    }

    /* Also without a known namespace, because the answer arrives on ZooKeeper's event thread. */
    private void compareNamespace() {
      if (isOver()) {
        return;
      }
      session.readStat(
          namespace.path(),
          found -> {
            if (namespace.matches(found)) {
              accept();
            } else {
              refuse(missingNamespace());
            }
          },
          this::cannotCompare);
    }

    private String missingNamespace() {
      return ("%s does not have the znode %s that this process has used. The ensemble has lost data"
              + " or was replaced, the znode was deleted or is a copy, or the address leads to"
              + " another ensemble. If the original znode is gone for good, restart this process.")
          .formatted(ServerSurvey.name(server), namespace.path());
    }

    private void cannotCompare(Code code) {
      if (code == Code.NOAUTH) {
        accept(); // A node needs no permission to read this znode.
      } else if (ZookeeperErrors.isTemporary(code)) {
        loop.schedule(RecordWatches.FIRST_PAUSE, this::compareNamespace);
      } else if (code != Code.AUTHFAILED) { // The connection reports that, and retries.
        refuse(errors.explain("read", namespace.path(), code));
      }
    }

    private void accept() {
      if (isOver()) {
        return;
      }
      if (usedDoubtfulServer) {
        dataMayDiffer.run();
      }
      usedDoubtfulServer = true;
      use.run();
      namespace.follow(session);
      accepted.complete(null);
    }

    private void refuse(String problem) {
      if (!ended.getAndSet(true)) {
        leave.accept(problem);
      }
    }
  }
}
