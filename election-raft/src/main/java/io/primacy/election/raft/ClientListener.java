package io.primacy.election.raft;

import io.primacy.election.internal.stores.DaemonThreads;
import io.primacy.election.internal.stores.RecordKinds;
import io.primacy.election.raft.Command.RequestId;
import io.primacy.election.raft.Command.WriteResult;
import io.primacy.election.raft.Wire.Frame;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend.Hint;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.Registration;
import java.io.DataInputStream;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jgroups.util.Util;
import org.jspecify.annotations.Nullable;

/**
 * Accepts a voter's clients, and limits their number and memory. One address can use at most half
 * of each limit.
 */
final class ClientListener implements AutoCloseable {

  private static final Logger LOG = System.getLogger(ClientListener.class.getName());

  /** The maximum number of connected clients, each of which uses two threads. */
  private static final int MAX_CLIENTS = 1000;

  /** The memory budget in bytes for all clients' pending requests and unsent responses. */
  private static final long MAX_MEMORY =
      Math.min(32 * 1024 * 1024, Runtime.getRuntime().maxMemory() / 8);

  private static final int BACKLOG = 100;

  private final int port;
  private final String cluster;
  private final ClientService voter;
  private final HandshakeLimiter limiter;
  private final Set<ClientConnection> connections = ConcurrentHashMap.newKeySet();
  private final Map<InetAddress, Usage> usage = new HashMap<>(); // Guarded by this.
  private final Usage total = new Usage(); // Guarded by this.
  private @Nullable ServerSocket serverSocket; // Guarded by this.
  private boolean closed; // Guarded by this.

  private static final class Usage {
    private int clients;
    private long memory;
  }

  ClientListener(int port, String cluster, ClientService voter, HandshakeLimiter limiter) {
    this.port = port;
    this.cluster = cluster;
    this.voter = voter;
    this.limiter = limiter;
  }

  /**
   * Accepts clients at an address, instead of the previous one.
   *
   * @throws BackendException if the port is in use
   */
  synchronized void listenAt(InetAddress address) {
    if (closed || (serverSocket != null && address.equals(serverSocket.getInetAddress()))) {
      return;
    }
    ServerSocket socket = bind(address);
    try {
      DaemonThreads.create(
              "raft-clients", () -> limiter.acceptUntilClosed(socket, socket::accept, this::greet))
          .start();
    } catch (OutOfMemoryError noThread) {
      Util.close(socket); // Frees the port for the voter's next attempt.
      throw noThread;
    }
    Util.close(serverSocket);
    serverSocket = socket;
  }

  private ServerSocket bind(InetAddress address) {
    ServerSocket socket = null;
    try {
      socket = new ServerSocket();
      socket.setReuseAddress(true);
      socket.bind(new InetSocketAddress(address, port), BACKLOG);
      return socket;
    } catch (IOException e) {
      Util.close(socket);
      throw new BackendException(
          "The voter cannot accept clients at "
              + address.getHostAddress()
              + ":"
              + port
              + ", the port after its own: "
              + e.getMessage()
              + ". If this voter is already running, stop it; otherwise correct primacy.election.raft.members or"
              + " bind.",
          e);
    }
  }

  @Override
  public void close() {
    synchronized (this) {
      closed = true;
      Util.close(serverSocket);
    }
    connections.forEach(ClientConnection::close);
  }

  /** Performs the handshake with a new client, and returns the task that serves it. */
  private Runnable greet(Socket socket, Socket plainSocket) throws IOException {
    ClientConnection client = openConnection(socket, plainSocket);
    connections.add(client);
    boolean isAccepted = false;
    try {
      client.handshake(cluster);
      isAccepted = true;
    } finally {
      if (!isAccepted) {
        disconnect(client);
      }
    }
    return () -> {
      try {
        client.serve();
      } catch (ProtocolException e) {
        limiter.refuse(socket, e);
      } catch (IOException e) {
        LOG.log(Level.DEBUG, "The connection to a client ended: " + e);
      } finally {
        disconnect(client);
      }
    };
  }

  /*
   * Counts a new client and creates its connection. Throws if there are too many clients, the
   * certificate names no role, or the connection has ended.
   */
  private ClientConnection openConnection(Socket socket, Socket plainSocket) throws IOException {
    Wire.Memory share = registerClient(socket.getInetAddress());
    try {
      return new ClientConnection(
          socket,
          plainSocket,
          voter,
          share,
          reason -> limiter.report(socket, "Refused a write", reason));
    } catch (IOException | RuntimeException e) {
      share.releaseAll();
      throw e;
    }
  }

  private void disconnect(ClientConnection client) {
    connections.remove(client);
    client.close();
  }

  /** Counts a client until its memory is {@linkplain Wire.Memory#releaseAll released}. */
  synchronized Wire.Memory registerClient(InetAddress address) throws IOException {
    Usage perAddress = usage.getOrDefault(address, new Usage());
    if (total.clients >= MAX_CLIENTS || perAddress.clients >= MAX_CLIENTS / 2) {
      throw new IOException(
          "there are "
              + total.clients
              + " clients, "
              + perAddress.clients
              + " of them from this address");
    }
    usage.put(address, perAddress);
    total.clients++;
    perAddress.clients++;
    return new Share(address, perAddress);
  }

  /** One client's share of the memory budget. Thread-safe. */
  private final class Share implements Wire.Memory {

    private final InetAddress address;
    private final Usage perAddress;
    private long used; // Guarded by the listener, like the other counters.
    private boolean ended;

    Share(InetAddress address, Usage perAddress) {
      this.address = address;
      this.perAddress = perAddress;
    }

    @Override
    public boolean tryReserve(int bytes) {
      synchronized (ClientListener.this) {
        if (ended
            || total.memory + bytes > MAX_MEMORY
            || perAddress.memory + bytes > MAX_MEMORY / 2) {
          return false;
        }
        add(bytes);
        return true;
      }
    }

    @Override
    public void release(int bytes) {
      synchronized (ClientListener.this) {
        if (!ended) {
          add(-bytes);
        }
      }
    }

    @Override
    public void releaseAll() {
      synchronized (ClientListener.this) {
        if (ended) {
          return;
        }
        add(-used);
        ended = true;
        total.clients--;
        perAddress.clients--;
        if (perAddress.clients == 0) {
          usage.remove(address);
        }
      }
    }

    private void add(long bytes) {
      used += bytes;
      perAddress.memory += bytes;
      total.memory += bytes;
    }
  }

  /**
   * Logs who changes elections. Session renewals are not logged, and the rest is rate-limited so
   * that a faulty client cannot flood the log. Thread-safe.
   */
  static final class AuditLog {

    // The default logging configuration shows this logger's messages.
    private static final Logger AUDIT = System.getLogger("primacy.audit");
    private static final int MAX_CHANGES_PER_MINUTE = 100;
    private static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final String client;
    private final LongSupplier nanoTime;
    private long minuteStartNanos; // Guarded by this.
    private int changes; // In the current minute. Guarded by this.

    AuditLog(String client, LongSupplier nanoTime) {
      this.client = client;
      this.nanoTime = nanoTime;
      this.minuteStartNanos = nanoTime.getAsLong();
    }

    /*
     * Returns whether a write really looks like a renewal. A client must not be able to hide other
     * changes from the log by calling them renewals.
     */
    private static boolean leavesSessionOpen(String path, byte[] value) {
      return path.contains("/" + RecordKinds.SESSIONS + "/")
          && !new String(value, StandardCharsets.UTF_8).contains(" state=closed");
    }

    void logChange(String path, long version, byte[] value, boolean mayBeRenewal) {
      if (mayBeRenewal && leavesSessionOpen(path, value)) {
        return;
      }
      String message = client + " changed " + path + " to version " + version;
      synchronized (this) {
        long now = nanoTime.getAsLong();
        if (now - minuteStartNanos >= MINUTE_NANOS) {
          int omitted = changes - MAX_CHANGES_PER_MINUTE;
          message += omitted > 0 ? " (" + omitted + " earlier changes were not logged)" : "";
          minuteStartNanos = now;
          changes = 0;
        }
        changes++;
        if (changes > MAX_CHANGES_PER_MINUTE + 1) {
          return;
        }
        if (changes > MAX_CHANGES_PER_MINUTE) {
          message =
              client
                  + " made "
                  + MAX_CHANGES_PER_MINUTE
                  + " changes in a minute. The log omits its changes until the minute is over";
        }
      }
      AUDIT.log(Level.INFO, message);
    }
  }

  /** The voter's side of the connection to a client. */
  static final class ClientConnection {

    /** A client that is silent for this long is disconnected; a healthy one pings regularly. */
    private static final int IDLE_TIMEOUT_MILLIS = 30_000;

    /** The maximum number of unanswered calls per client. */
    private static final int MAX_CALLS = 2 * RemoteStore.MAX_CALLS;

    /** The bytes that each call or watch is charged in addition to its path and value. */
    private static final int MEMORY_PER_CALL = 512;

    private final ClientService voter;
    private final Socket plainSocket;
    private final Wire wire;
    private final Wire.Memory memory;
    private final Consumer<String> writeRefused;
    private final AuditLog audit;
    private final String author;
    private final boolean mayWrite;
    private final Map<String, Registration> watches = new HashMap<>(); // Used by one thread only.
    // Guarded by itself.
    private final Map<Long, CompletableFuture<?>> calls = new LinkedHashMap<>();
    private long nextCallNumber; // Used by one thread only.

    /**
     * Wraps an accepted socket.
     *
     * @param socket the socket to read and write, with TLS if that is configured
     * @param plainSocket the underlying plain socket; the same as {@code socket} without TLS
     * @param memory this client's memory budget, released when the connection closes
     * @param writeRefused receives the reason for each refused write
     */
    ClientConnection(
        Socket socket,
        Socket plainSocket,
        ClientService voter,
        Wire.Memory memory,
        Consumer<String> writeRefused)
        throws IOException {
      this.mayWrite = RaftTls.role(socket).compareTo(RaftTls.Role.WRITER) >= 0;
      this.writeRefused = writeRefused;
      this.audit = new AuditLog(RaftTls.identity(socket), System::nanoTime);
      this.author = RaftTls.subject(socket);
      this.plainSocket = plainSocket;
      this.voter = voter;
      this.memory = memory;
      this.wire = new Wire(socket, plainSocket, "raft-client-" + plainSocket.getPort(), memory);
    }

    /** Closes the connection. Can be called on any thread. Idempotent. */
    void close() {
      wire.close();
    }

    /**
     * Waits for the first frame of the client.
     *
     * @throws IOException if the peer is not a client of this cluster
     */
    void handshake(String cluster) throws IOException {
      wire.start();
      Frame hello = wire.receive();
      DataInputStream in = hello.content();
      if (hello.kind() != Frame.Kind.HELLO || in.readLong() != Frame.MAGIC) {
        throw new IOException("it is not a Primacy client");
      }
      String requestedCluster = in.readUTF();
      if (!requestedCluster.equals(cluster)) {
        wire.send(
            Frame.encode(
                Frame.Kind.REFUSED,
                out -> out.writeUTF("this is a voter of the cluster " + cluster)));
        // Waits until the client closes the connection, so that it receives the reason.
        wire.receive();
        throw new IOException("it asked for the cluster " + requestedCluster);
      }
      plainSocket.setSoTimeout(IDLE_TIMEOUT_MILLIS);
    }

    /**
     * Answers the client until the connection ends.
     *
     * @throws ProtocolException if the client violated the protocol
     */
    void serve() throws IOException {
      Registration state = voter.addOpenListener(this::sendState);
      try {
        while (!plainSocket.isClosed()) {
          handle(wire.receive());
        }
      } finally {
        state.close();
        wire.close();
        watches.values().forEach(Registration::close);
        cancelAll();
      }
    }

    private void handle(Frame frame) throws IOException {
      DataInputStream in = frame.content();
      switch (frame.kind()) {
        case PING -> sendState(voter.isOpen());
        case READ -> read(in.readLong(), readPath(in), in.readLong());
        case WRITE -> {
          RequestId id = new RequestId(in.readLong(), in.readLong());
          String path = readPath(in);
          long expected = in.readLong();
          byte[] value = Frame.readBytes(in);
          if (value.length > StoredRecord.MAX_BYTES) {
            throw new ProtocolException("it sent a record of " + value.length + " bytes");
          }
          boolean mayBeRenewal = in.readBoolean();
          write(id, path, expected, value, mayBeRenewal);
        }
        case WATCH -> watch(readPath(in));
        case UNWATCH -> {
          String path = readPath(in);
          Registration watch = watches.remove(path);
          if (watch != null) {
            watch.close();
            memory.release(path.length() + MEMORY_PER_CALL);
          }
        }
        default ->
            throw new ProtocolException(
                "it sent " + frame.kind() + ", which only a voter may send");
      }
    }

    private static String readPath(DataInputStream in) throws IOException {
      String path = in.readUTF();
      if (!Command.isPath(path)) {
        throw new ProtocolException("it asked for a record with an invalid name");
      }
      return path;
    }

    private void read(long call, String path, long minVersion) throws IOException {
      reserveMemory(path.length() + MEMORY_PER_CALL);
      CompletableFuture<ReplicatedRecords.Reading> reading = voter.read(path, minVersion);
      trackCall(reading, path.length() + MEMORY_PER_CALL);
      reading.thenAccept(found ->
          wire.send(
              Frame.encode(
                  Frame.Kind.READING,
                  out -> {
                    out.writeLong(call);
                    out.writeLong(found.counter());
                    Frame.writeRecord(out, found.record());
                  })));
    }

    private void write(RequestId id, String path, long expected, byte[] value, boolean mayBeRenewal)
        throws IOException {
      if (!mayWrite) {
        String reason =
            "the certificate of this client permits reading only (OU=primacy-reader). Use one with"
                + " OU=primacy-writer.";
        writeRefused.accept(reason);
        sendOutcome(id, null, BackendException.refused(reason));
        return;
      }
      reserveMemory(path.length() + value.length + MEMORY_PER_CALL);
      CompletableFuture<WriteResult> write =
          voter.writeForClient(Command.write(id, path, expected, value).withAuthor(author));
      trackCall(write, path.length() + value.length + MEMORY_PER_CALL);
      write.whenComplete((applied, error) -> {
        if (applied != null && applied.changed()) {
          audit.logChange(path, applied.version(), value, mayBeRenewal);
        }
        sendOutcome(id, applied, error);
      });
    }

    private void sendOutcome(
        RequestId id, @Nullable WriteResult applied, @Nullable Throwable error) {
      if (applied != null) {
        wire.send(
            Frame.encode(
                Frame.Kind.APPLIED,
                out -> {
                  out.writeLong(id.client());
                  out.writeLong(id.sequence());
                  out.writeLong(applied.version());
                  out.writeLong(applied.counter());
                  Frame.writeRecord(out, applied.current());
                }));
      } else if (error instanceof BackendException failure) {
        String reason = failure.getMessage();
        wire.send(
            Frame.encode(
                Frame.Kind.FAILED,
                out -> {
                  out.writeLong(id.client());
                  out.writeLong(id.sequence());
                  out.writeUTF(reason);
                  out.writeBoolean(failure.isRefusal());
                }));
      }
    }

    private void watch(String path) throws IOException {
      if (!watches.containsKey(path)) {
        reserveMemory(path.length() + MEMORY_PER_CALL);
        watches.put(path, voter.watch(path, version -> sendHint(path, version)));
      }
      sendHint(path, Hint.UNKNOWN);
    }

    private void sendHint(String path, long version) {
      long counter = voter.counter();
      wire.send(
          Frame.encode(
              Frame.Kind.HINT,
              out -> {
                out.writeUTF(path);
                out.writeLong(counter);
                out.writeLong(version);
              }));
    }

    private void sendState(boolean open) {
      wire.send(voter.stateForClients(open).encode());
    }

    /*
     * Tracks a call. Clients do not report calls that they have abandoned, so if there are too
     * many, the oldest is cancelled.
     */
    private void trackCall(CompletableFuture<?> call, int reservedBytes) {
      long number = nextCallNumber++;
      CompletableFuture<?> eldest = null;
      synchronized (calls) {
        calls.put(number, call);
        if (calls.size() > MAX_CALLS) {
          eldest = calls.values().iterator().next();
        }
      }
      call.whenComplete((_, error) -> {
        synchronized (calls) {
          calls.remove(number);
        }
        memory.release(reservedBytes);
      });
      if (eldest != null) {
        eldest.cancel(/* mayInterruptIfRunning= */ false);
      }
    }

    private void cancelAll() {
      List<CompletableFuture<?>> pending;
      synchronized (calls) {
        pending = List.copyOf(calls.values());
      }
      pending.forEach(call -> call.cancel(/* mayInterruptIfRunning= */ false));
    }

    private void reserveMemory(int bytes) throws IOException {
      if (!memory.tryReserve(bytes)) {
        throw Wire.Memory.exhausted();
      }
    }
  }
}
