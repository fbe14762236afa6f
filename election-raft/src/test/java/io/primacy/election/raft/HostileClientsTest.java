package io.primacy.election.raft;

import static io.primacy.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.primacy.election.raft.Wire.Frame;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.spi.embedded.VoterSettings;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.OutputStream;
import java.io.Serializable;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import org.jgroups.Message;
import org.jgroups.ObjectMessage;
import org.jgroups.Version;
import org.jgroups.blocks.cs.Connection;
import org.jgroups.stack.IpAddress;
import org.jgroups.util.Util;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * What somebody can do who reaches the ports of voters without TLS. The voters have little memory,
 * and each attack must leave all of them working.
 */
@Tag("service")
final class HostileClientsTest {

  private static final int VALUE_BYTES = 60_000;

  private static ProcessVoters voters;

  private final List<Socket> sockets = new ArrayList<>();

  @BeforeAll
  static void start() throws IOException {
    voters = new ProcessVoters();
    voters.awaitLeader();
  }

  @AfterEach
  void hangUp() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
  }

  @AfterAll
  static void stop() {
    voters.close();
  }

  @Test
  @Tag("soak")
  void readsThatAreNeverAnsweredUseLimitedMemory() throws Exception {
    OutputStream out = admitted("n1");
    byte[] read = frame(Frame.Kind.READ, "tests/x/y", Long.MAX_VALUE);

    sendUntilClosed(out, read, 700_000);

    requireAllWork();
  }

  @Test
  void answersThatAreNeverFetchedUseLimitedMemory() throws Exception {
    try (ElectionBackend client = voters.client("n1")) {
      write(client, "long", "x".repeat(VALUE_BYTES));
    }
    byte[] read = frame(Frame.Kind.READ, path("long"), 0);

    for (int i = 0; i < 40; i++) {
      sendUntilClosed(admitted("n1"), read, 200); // All together have more than the voter's memory.
    }

    requireAllWork();
  }

  @Test
  void requestsThatNeverEndUseLimitedMemory() throws Exception {
    byte[] most = ByteBuffer.allocate(Integer.BYTES + 100_000).putInt(120_000).array();
    for (int i = 0; i < 900; i++) { // All together have more than the voter's memory.
      Socket socket = connect(voters.port("n1") + ClientEndpoint.PORT_OFFSET, 2 + i % 2);
      socket.setSoTimeout(10_000);
      try {
        greet(socket);
        socket.getInputStream().read(); // The voter has accepted the client.
        socket.getOutputStream().write(most);
      } catch (SocketTimeoutException e) {
        break;
      } catch (IOException e) {
        // Refused, as it should be.
      }
    }

    requireAllWork();
  }

  @Test
  void recordsUseLimitedMemory() throws Exception {
    String value = "x".repeat(VALUE_BYTES);
    try (ElectionBackend client = voters.client("n1")) {
      for (int i = 0; i < 2000; i++) {
        TestVoters.write(client, "many" + i, 0, value);
      }
    }

    requireAllWork();
  }

  @Test
  void announcedMessagesUseLimitedMemory() throws Exception {
    int connections = 0;
    for (int length : List.of(10_000_000, 1_000_000, 100_000)) { // Until nothing is left.
      for (int i = 0; i < 30; i++) {
        connections++;
        announceMessage(voters.port("n1"), connections, length);
        announceMessage(voters.port("n1") + 1, connections, length);
      }
    }

    requireAllWork();
  }

  @Test
  void aSilentVoterDoesNotPreventAdmission() throws Exception {
    String leader = voters.awaitLeader();
    String restarted = voters.ids().stream().filter(id -> !id.equals(leader)).findAny().get();
    voters.kill(restarted);
    for (String id : voters.ids()) {
      for (int i = 0; !id.equals(restarted) && i < 60; i++) {
        connect(voters.port(id));
      }
    }

    voters.start(restarted);

    voters.awaitServing(restarted);
    requireAllWork();
  }

  @Test
  void otherUsersOfTheMachineCannotReadTheLog() throws Exception {
    Set<PosixFilePermission> permissions =
        Files.getPosixFilePermissions(voters.directory("n1").resolve("log"));

    assertEquals("rwx------", PosixFilePermissions.toString(permissions));
  }

  @Test
  void noObjectIsCreatedFromAMessage() throws Exception {
    try (TestVoters here = TestVoters.started("a", "b", "w")) {
      here.awaitLeader();
      Message message =
          new ObjectMessage(here.channel("a").getAddress(), new Spy())
              .setSrc(Util.createRandomAddress());
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      Util.writeMessage(message, new DataOutputStream(bytes), false);
      DataOutputStream out = greetedAsVoter(here.port("a"), 1);
      out.writeInt(bytes.size());
      out.write(bytes.toByteArray());
      out.flush();
      sockets.get(0).shutdownOutput();
      sockets.get(0).getInputStream().readAllBytes(); // The voter has read all when it hangs up.

      assertFalse(Spy.created, "A voter created an object of a class that the message names");
    }
  }

  /** An object that knows when it is read. */
  static final class Spy implements Serializable {

    private static final long serialVersionUID = 1;
    private static volatile boolean created;

    private void readObject(ObjectInputStream in) {
      created = true;
    }
  }

  private Socket connect(int port) throws IOException {
    return connect(port, 2);
  }

  /* The last number of the own address. */
  private Socket connect(int port, int own) throws IOException {
    Socket socket = new Socket();
    sockets.add(socket);
    byte[] from = {127, 0, 0, (byte) own};
    socket.bind(new InetSocketAddress(InetAddress.getByAddress(from), 0));
    socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 2000);
    return socket;
  }

  /*
   * A busy voter refuses a client while it is still greeting or dropping too many others from the
   * same address. What a refused client sends would test nothing.
   */
  private OutputStream admitted(String voter) {
    return await(voter + " admits a client")
        .pollInterval(Duration.ofMillis(100))
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(
            () -> {
              Socket socket = connect(voters.port(voter) + ClientEndpoint.PORT_OFFSET);
              socket.setSoTimeout(10_000);
              greet(socket);
              new DataInputStream(socket.getInputStream()).readByte(); // The voter sends its state.
              return socket.getOutputStream();
            },
            Objects::nonNull);
  }

  private static void greet(Socket socket) throws IOException {
    byte[] hello =
        Frame.encode(
            Frame.Kind.HELLO,
            out -> {
              out.writeLong(Frame.MAGIC);
              out.writeUTF(VoterSettings.CLUSTER.defaultValue().orElseThrow());
            });
    Frame.send(new DataOutputStream(socket.getOutputStream()), hello);
  }

  /* As JGroups begins a connection. */
  private DataOutputStream greetedAsVoter(int port, int ownPort) throws IOException {
    DataOutputStream out = new DataOutputStream(connect(port).getOutputStream());
    IpAddress address = new IpAddress(InetAddress.getLoopbackAddress(), ownPort);
    out.write(Connection.cookie);
    out.writeShort(Version.version);
    out.writeShort(address.serializedSize());
    address.writeTo(out);
    return out;
  }

  private void announceMessage(int port, int ownPort, int length) {
    try {
      DataOutputStream out = greetedAsVoter(port, ownPort);
      out.writeInt(length);
      out.write(new byte[1000]);
    } catch (IOException e) {
      // Refused, as it should be.
    }
  }

  private static byte[] frame(Frame.Kind kind, String path, long floor) {
    return Frame.encode(
        kind,
        out -> {
          out.writeLong(1);
          out.writeUTF(path);
          out.writeLong(floor);
        });
  }

  private static void sendUntilClosed(OutputStream to, byte[] frame, int times) {
    try {
      DataOutputStream out = new DataOutputStream(new BufferedOutputStream(to));
      for (int i = 0; i < times; i++) {
        Frame.send(out, frame);
      }
      out.flush();
    } catch (IOException e) {
      // The voter has had enough.
    }
  }

  private static String path(String name) {
    return "test/tests/" + name;
  }

  private static void requireAllWork() throws Exception {
    voters.awaitLeader();
    for (String id : voters.ids()) {
      try (ElectionBackend client = voters.client(id)) {
        write(client, "last-" + id, "by " + id);
      }
    }
  }

  private static void write(ElectionBackend client, String name, String value) {
    await(name + " is written")
        .until(() -> {
          try {
            Optional<StoredRecord> found = TestVoters.read(client, name);
            long version = found.map(StoredRecord::version).orElse(0L);
            return TestVoters.write(client, name, version, value) instanceof WriteOutcome.Committed;
          } catch (CompletionException e) {
            return false;
          }
        });
  }
}
