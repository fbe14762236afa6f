package io.primacy.election.raft;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jgroups.Address;
import org.jgroups.Event;
import org.jgroups.conf.ClassConfigurator;
import org.jgroups.protocols.VERIFY_SUSPECT2;
import org.jgroups.stack.IpAddress;
import org.jspecify.annotations.Nullable;

/**
 * Speeds up failure detection by also probing a suspected voter's ports. Before JGroups excludes a
 * suspect from the view (its list of live members), it pings the suspect and waits for a timeout.
 * When a process dies, the kernel closes its ports and refuses connections to them; in that case
 * there is no need to wait. Any other result proves nothing, so the wait continues.
 *
 * <p>Both the voter port and the client port must refuse the connection, so that a firewall that
 * closes one of them does not exclude a working voter. Even a wrong exclusion is safe, because the
 * view does not decide which entries are committed. It only costs a Raft election, and the voter
 * has to rejoin.
 *
 * <p>Each suspected voter gets the whole timeout, by the monotonic clock. This replaces the
 * superclass's shared timer, which uses the wall clock and so waits longer if that clock is set
 * back.
 */
final class VerifyByPort extends VERIFY_SUSPECT2 {

  private final Set<Address> beingVerified = ConcurrentHashMap.newKeySet();
  private final CountDownLatch stopped = new CountDownLatch(1);

  VerifyByPort() {
    setId(ClassConfigurator.getProtocolId(VERIFY_SUSPECT2.class));
  }

  @Override
  public @Nullable Object up(Event event) {
    Object result = super.up(event);
    if (event.getType() == Event.SUSPECT && event.getArg() != null) {
      for (Address suspect : List.copyOf(event.<Collection<Address>>getArg())) {
        startVerification(suspect);
      }
    }
    return result;
  }

  /** Does nothing, because {@link #startVerification} starts a separate thread for each suspect. */
  @Override
  protected void startTask() {}

  @Override
  public synchronized void stop() {
    super.stop();
    stopped.countDown();
  }

  private void startVerification(Address suspect) {
    if (!suspect.equals(local_addr) && beingVerified.add(suspect)) {
      Thread verifier =
          getThreadFactory().newThread(() -> verify(suspect), "raft-dials-" + suspect);
      try {
        verifier.start();
      } catch (OutOfMemoryError e) {
        beingVerified.remove(suspect);
        log.warn("%s: no thread can be created to look for %s: %s", local_addr, suspect, e);
        super.startTask();
      }
    }
  }

  private void verify(Address suspect) {
    long startNanos = System.nanoTime();
    try {
      IpAddress address =
          (IpAddress) down_prot.down(new Event(Event.GET_PHYSICAL_ADDRESS, suspect));
      if (address != null
          && isRefused(address, ClientEndpoint.PORT_OFFSET)
          && isRefused(address, 0)) {
        log.debug("%s: the ports of %s are closed", local_addr, suspect);
      } else {
        long remainingNanos =
            TimeUnit.MILLISECONDS.toNanos(timeout) - (System.nanoTime() - startNanos);
        stopped.await(remainingNanos, TimeUnit.NANOSECONDS);
      }
    } catch (InterruptedException _) {
      return; // The channel is closed.
    } finally {
      beingVerified.remove(suspect);
    }
    if (removeSuspect(suspect)) { // The suspect has not responded in the meantime.
      up_prot.up(new Event(Event.SUSPECT, List.of(suspect)));
    }
  }

  private boolean isRefused(IpAddress address, int portOffset) {
    try (Socket socket = new Socket()) {
      socket.connect(
          new InetSocketAddress(address.getIpAddress(), address.getPort() + portOffset),
          (int) Math.max(1, timeout));
      return false;
    } catch (ConnectException _) {
      return true;
    } catch (IOException _) {
      return false;
    }
  }
}
