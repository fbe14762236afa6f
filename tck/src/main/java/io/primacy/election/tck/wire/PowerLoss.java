package io.primacy.election.tck.wire;

import io.primacy.election.tck.Outage;
import io.primacy.election.tck.internal.wire.WireThreads;
import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Makes a server process on loopback look as if its machine had lost power: open connections stay
 * silent, and new ones are neither accepted nor refused.
 *
 * <p>Killing the process is not enough, because the kernel then refuses connections. This class
 * stops the process with SIGSTOP and fills the accept queue of each of its ports, so that the
 * kernel drops further connection requests. It needs no privileges.
 */
public final class PowerLoss implements Outage {

  /** On loopback, connecting takes longer than this only if the kernel drops the request. */
  private static final int CONNECT_TIMEOUT_MILLIS = 100;

  /** More connections than fit into an accept queue, whose size is a 16-bit number. */
  private static final int MAX_CONNECTIONS = 70_000;

  private static final long BIND_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** Short, because peers see refused connections meanwhile. */
  private static final long BIND_RETRY_NANOS = TimeUnit.MICROSECONDS.toNanos(100);

  private static final long NO_PROCESS = 0;

  private final long pid;
  private final List<Integer> ports;
  private final List<ServerSocket> standIns = new ArrayList<>();

  private PowerLoss(long pid, List<Integer> ports) {
    this.pid = pid;
    this.ports = ports;
  }

  /**
   * Stops a process and silences its ports.
   *
   * @param ports all ports of 127.0.0.1 that the process listens on or may listen on later
   */
  public static PowerLoss of(long pid, List<Integer> ports) throws Exception {
    PowerLoss loss = new PowerLoss(pid, List.copyOf(ports));
    signal(pid, "STOP");
    loss.silencePorts();
    return loss;
  }

  /**
   * Silences the ports of a server that has ended or was just killed, once the kernel frees them.
   */
  public static PowerLoss afterEnd(List<Integer> ports) throws IOException {
    PowerLoss loss = new PowerLoss(NO_PROCESS, List.copyOf(ports));
    for (int port : ports) {
      loss.takeOver(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    }
    return loss;
  }

  /**
   * Also closes the open connections, as if they had timed out, by killing the process. New
   * connections are still neither accepted nor refused.
   */
  public PowerLoss closeConnections() throws Exception {
    if (pid == NO_PROCESS) {
      return this; // A signal to process 0 would go to this JVM's own process group.
    }
    signal(pid, "KILL");
    ProcessHandle.of(pid).ifPresent(process -> process.onExit().join());
    silencePorts();
    return this;
  }

  /** Continues the process unless it was killed, and frees the silenced ports. */
  @Override
  public void end() throws Exception {
    for (ServerSocket standIn : standIns) {
      standIn.close();
    }
    if (ProcessHandle.of(pid).isPresent()) {
      signal(pid, "CONT");
    }
  }

  private void silencePorts() throws IOException {
    for (int port : ports) {
      InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
      try {
        fillAcceptQueue(address);
      } catch (ConnectException nobodyListens) {
        takeOver(address);
      }
    }
  }

  private void takeOver(InetSocketAddress address) throws IOException {
    standIns.add(listen(address));
    // Other kernels may refuse connections to a full queue. There, the port just never answers.
    if (System.getProperty("os.name").equals("Linux")) {
      fillAcceptQueue(address);
    }
  }

  /*
   * Listens in place of the server. Retries, because the kernel frees the port of a killed process
   * only shortly after the process has ended.
   */
  private static ServerSocket listen(InetSocketAddress address) throws IOException {
    long deadline = System.nanoTime() + BIND_TIMEOUT_NANOS;
    while (true) {
      try {
        return new ServerSocket(address.getPort(), 1, address.getAddress());
      } catch (BindException e) {
        if (System.nanoTime() - deadline > 0 || !WireThreads.sleep(BIND_RETRY_NANOS)) {
          throw e;
        }
      }
    }
  }

  /*
   * Connects until the accept queue is full. The sockets can be closed at once, because their
   * connections stay in the queue until the server accepts them.
   */
  private static void fillAcceptQueue(InetSocketAddress address) throws IOException {
    for (int i = 0; i < MAX_CONNECTIONS; i++) {
      try (Socket socket = new Socket()) {
        socket.connect(address, CONNECT_TIMEOUT_MILLIS);
      } catch (SocketTimeoutException dropped) {
        return;
      }
    }
    throw new IOException("The accept queue of " + address + " does not fill up");
  }

  private static void signal(long pid, String signal) throws Exception {
    Process kill = new ProcessBuilder("kill", "-" + signal, Long.toString(pid)).start();
    if (!kill.waitFor(10, TimeUnit.SECONDS) || kill.exitValue() != 0) {
      throw new IOException("kill -" + signal + " " + pid + " failed");
    }
  }
}
