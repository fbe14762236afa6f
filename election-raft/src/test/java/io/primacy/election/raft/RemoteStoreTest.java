package io.primacy.election.raft;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.primacy.election.raft.Command.RequestId;
import io.primacy.election.raft.Wire.Frame;
import io.primacy.election.spi.BackendException;
import io.primacy.election.tck.internal.wire.FreePorts;
import io.primacy.testing.OwnThread;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A client and the frames of its voters, which the test sends and receives. */
final class RemoteStoreTest {

  private static final String PATH = "test/tests/x";

  private final List<Socket> sockets = new CopyOnWriteArrayList<>();
  private final ServerSocket voters = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
  private RaftBackend client;
  private RemoteStore store;
  private Wire wire;
  private DataInputStream received;

  RemoteStoreTest() throws IOException {}

  @AfterEach
  void close() throws IOException {
    client.close();
    if (wire != null) {
      wire.close();
    }
    voters.close();
    closeSockets();
  }

  @ParameterizedTest
  @EnumSource(names = {"READING", "APPLIED", "HINT"})
  void aReadDemandsTheHighestVersionThatAnyVoterHasShown(Frame.Kind kind) throws IOException {
    open(FreePorts.one());
    show(kind, 7);
    show(kind, 5);
    switchVoter();

    store.read(PATH);

    DataInputStream read = Frame.receive(received).content();
    read.readLong();
    assertThat(read.readUTF()).isEqualTo(PATH);
    assertThat(read.readLong()).isEqualTo(7);
  }

  /* If the first voter has applied it, a second attempt would report a false conflict. */
  @Test
  void aWriteWhoseAnswerIsLostIsUnknownAndNotSentAgain() throws IOException {
    open(FreePorts.one());
    switchVoter();
    CompletableFuture<?> write = store.write(new RequestId(1, 1), PATH, 0, new byte[1]);

    switchVoter();
    store.read(PATH);

    assertThat(write).isCompletedExceptionally();
    assertThatThrownBy(write::join)
        .cause()
        .matches(cause -> !((BackendException) cause).isRefusal(), "may have taken effect");
    assertThat(Frame.receive(received).kind()).isEqualTo(Frame.Kind.READ);
  }

  @Test
  void aClientDoesNotUseAnotherClusterAtTheSameAddress() throws IOException {
    AtomicReference<String> cluster = new AtomicReference<>("first");
    OwnThread.start(() -> greetClients(cluster));
    open(voters.getLocalPort());
    await().until(() -> store.describeVoters().contains(": serves"));

    cluster.set("second");
    closeSockets();

    await()
        .untilAsserted(() -> assertThat(store.describeVoters()).contains("serves another cluster"));
  }

  private void greetClients(AtomicReference<String> cluster) {
    while (!voters.isClosed()) {
      try {
        Socket socket = voters.accept();
        sockets.add(socket);
        VoterState state = new VoterState(true, "", cluster.get(), "", "", "", false);
        Frame.send(new DataOutputStream(socket.getOutputStream()), state.encode());
      } catch (IOException e) {
        // The client has hung up, or the test is over.
      }
    }
  }

  private void open(int port) {
    client = (RaftBackend) TestVoters.open("client", Map.of("connect", "127.0.0.1:" + port));
    store = (RemoteStore) client.store();
  }

  private void switchVoter() throws IOException {
    if (wire != null) {
      wire.close();
      store.onDisconnected(wire);
    }
    Socket outgoing = new Socket(voters.getInetAddress(), voters.getLocalPort());
    Socket incoming = voters.accept();
    sockets.add(incoming);
    incoming.setSoTimeout(60_000);
    received = new DataInputStream(incoming.getInputStream());
    wire = new Wire(outgoing, outgoing, "test", Wire.Memory.UNLIMITED);
    wire.start();
    store.onConnected(wire);
  }

  /* Passes the client a frame that names a voter's highest version, and concerns none of its calls. */
  private void show(Frame.Kind kind, long counter) throws IOException {
    byte[] frame =
        Frame.encode(
            kind,
            out -> {
              switch (kind) {
                case READING -> out.write(new byte[Long.BYTES]); // The call.
                case APPLIED -> out.write(new byte[3 * Long.BYTES]); // The request and its version.
                default -> out.writeUTF(PATH);
              }
              out.writeLong(counter);
              out.writeLong(0); // No record, or no version.
            });
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    Frame.send(new DataOutputStream(bytes), frame);
    store.handleFrame(
        Frame.receive(new DataInputStream(new ByteArrayInputStream(bytes.toByteArray()))));
  }

  private void closeSockets() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
  }
}
