package io.primacy.election.raft;

import io.primacy.election.internal.stores.DaemonThreads;
import io.primacy.election.internal.stores.DevelopmentVoters;
import io.primacy.election.raft.AddressConflict.Answer;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.TimeSource;
import io.primacy.election.spi.embedded.OwnAddress;
import io.primacy.election.spi.embedded.OwnAddress.Network;
import io.primacy.election.spi.embedded.VoterSettings;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * Tracks the IP address that this voter's host name resolves to. The DNS entry can appear or change
 * after the process has started, as a Kubernetes pod's does. Thread-safe.
 */
final class AddressTracker {

  private static final Logger LOG = System.getLogger(AddressTracker.class.getName());

  private final Stack stack;
  private final String process;
  private final VoterProbe probe;
  private final TimeSource time;
  private final Consumer<InetAddress> listenForClients;
  private final AtomicBoolean checking = new AtomicBoolean();
  private final AtomicReference<Optional<AddressConflict>> conflict =
      new AtomicReference<>(Optional.empty());
  private volatile Optional<OwnAddress> current = Optional.empty();

  /**
   * Creates a tracker, which has no address until the first {@link #update}.
   *
   * @param process the id that this voter reports as {@link VoterState#process}
   */
  AddressTracker(
      Stack stack,
      String process,
      VoterProbe probe,
      TimeSource time,
      Consumer<InetAddress> listenForClients) {
    this.stack = stack;
    this.process = process;
    this.probe = probe;
    this.time = time;
    this.listenForClients = listenForClients;
  }

  /**
   * Resolves this voter's address, and rebinds the client port if the address has changed. Can
   * block.
   *
   * @throws UnknownHostException if the voter has to wait until its host name resolves to a usable
   *     address
   * @throws BackendException if it must not or cannot listen at the resolved address
   */
  OwnAddress update() throws UnknownHostException {
    OwnAddress resolved = stack.ownAddress(current);
    if (!current.equals(Optional.of(resolved))) {
      requireMayListenAt(resolved.listening());
      listenForClients.accept(resolved.listening());
      current = Optional.of(resolved);
      if (OwnAddress.isMachineName(stack.self().host())) {
        LOG.log(
            Level.INFO,
            "The voter "
                + stack.self()
                + " has the address "
                + resolved.advertised().getHostAddress());
      }
    }
    return resolved;
  }

  /**
   * Makes sure that no other voter answers at the advertised address. JGroups keeps one connection
   * for each advertised address, so this voter would disconnect the other voter and could take its
   * place. Can block.
   *
   * @throws UnknownHostException if the voter has to wait for its address
   */
  void requireNoConflict(OwnAddress address) throws UnknownHostException, InterruptedException {
    if (listensWhereAdvertised(address)) {
      return;
    }
    String host = address.advertised().getHostAddress();
    Answer answer = probeHost(host);
    long now = time.nanoTime();
    if (conflict
        .updateAndGet(before -> AddressConflict.afterProbe(before, host, answer, now))
        .isPresent()) {
      throw new UnknownHostException(
          "its address "
              + host
              + " leads to another process, or did in the last "
              + AddressConflict.TTL.toMinutes()
              + " minutes. If another machine has replaced this one, stop this"
              + " voter for good. Otherwise wait for DNS, or correct"
              + " primacy.election.raft.members");
    }
  }

  private Answer probeHost(String host) throws InterruptedException {
    return probe
        .identify(
            new ClientEndpoint(host, ClientEndpoint.forVoter(stack.self()).port()),
            stack.failureTimeout().dividedBy(2),
            stack.settings().get(RaftSettings.HANDSHAKE_TIMEOUT))
        .map(
            state -> state.process().equals(process) ? Answer.THIS_PROCESS : Answer.ANOTHER_PROCESS)
        .orElse(Answer.NOBODY);
  }

  /**
   * Checks in the background whether the voter should give up its address, and runs {@code leave}
   * if so. A voter that has a Raft leader moves only from another machine's address to its own, so
   * a wrong DNS answer cannot stop a working cluster.
   */
  void leaveIfMoved(boolean hasLeader, Runnable leave) {
    Optional<OwnAddress> addressInUse = current;
    if (addressInUse.isEmpty()
        || !mayLeave(addressInUse.get(), hasLeader)
        || checking.getAndSet(true)) {
      return;
    }
    try {
      DaemonThreads.create("raft-resolve", () -> check(addressInUse.get(), hasLeader, leave))
          .start();
    } catch (OutOfMemoryError noThread) {
      checking.set(false); // The next call tries again.
    }
  }

  /* Returns whether check() could find a reason to leave. If not, it is not worth a thread. */
  private boolean mayLeave(OwnAddress addressInUse, boolean hasLeader) {
    boolean hasHostName = OwnAddress.isMachineName(stack.self().host());
    return hasLeader
        ? hasHostName && !isLocal(addressInUse)
        : hasHostName || !listensWhereAdvertised(addressInUse);
  }

  private void check(OwnAddress addressInUse, boolean hasLeader, Runnable leave) {
    try {
      OwnAddress resolved = stack.ownAddress(Optional.of(addressInUse));
      if (!resolved.equals(addressInUse) && (!hasLeader || isLocal(resolved))) {
        leave.run();
      } else if (!hasLeader) {
        requireNoConflict(addressInUse);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (UnknownHostException anotherMachine) {
      if (!hasLeader) {
        leave.run();
      }
    } finally {
      checking.set(false);
    }
  }

  /*
   * Listening on the wildcard address does not count, because with ip_nonlocal_bind, every address
   * seems to be local.
   */
  private static boolean listensWhereAdvertised(OwnAddress address) {
    return address.listening().equals(address.advertised());
  }

  private static boolean isLocal(OwnAddress address) {
    return Network.SYSTEM.isLocal(address.advertised());
  }

  /** Refuses an address that other machines can reach, unless the voter is fit for that. */
  void requireMayListenAt(InetAddress listening) {
    DevelopmentVoters.requireLoopback(stack.self().id(), listening);
    if (probe.tls().isEmpty()
        && !listening.isLoopbackAddress()
        && !stack.settings().get(VoterSettings.INSECURE)) {
      throw new BackendException(
          "The voter "
              + stack.self()
              + " must not listen at "
              + listening.getHostAddress()
              + " without TLS: every program that reaches its ports can decide who leads. Set"
              + " primacy.election.raft.tls-keystore and tls-truststore (see docs/operate/security.md), or"
              + " primacy.election.raft.insecure = true if only nodes reach this network.");
    }
  }
}
