package io.primacy.election.raft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.tck.internal.wire.FreePorts;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jgroups.BytesMessage;
import org.jgroups.JChannel;
import org.jgroups.Message;
import org.jgroups.ObjectMessage;
import org.jgroups.Receiver;
import org.jgroups.Version;
import org.jgroups.blocks.cs.Connection;
import org.jgroups.protocols.FragHeader;
import org.jgroups.protocols.TpHeader;
import org.jgroups.protocols.raft.LogEntries;
import org.jgroups.protocols.raft.LogEntry;
import org.jgroups.protocols.raft.RAFT;
import org.jgroups.stack.IpAddress;
import org.jgroups.stack.Protocol;
import org.jgroups.util.ByteArrayDataInputStream;
import org.jgroups.util.SeqnoList;
import org.jgroups.util.Util;
import org.junit.jupiter.api.Test;

/** The memory for a message from another voter is limited by what has arrived. */
final class PlainMessagesTest {

  private static final int HUGE = Integer.MAX_VALUE - 8;
  private static final byte[] TEXT = {'t', 'e', 'x', 't'};

  static {
    new RAFT(); // Registers its classes.
  }

  @Test
  void contentIsNotLongerThanTheMessage() throws Exception {
    Message message = new BytesMessage(null, TEXT);

    assertArrayEquals(TEXT, read(message).getArray());
    requireRefused(message, TEXT.length);
    assertNull(read(new BytesMessage(null)).getArray());
  }

  @Test
  void entriesOfTheLogAreNotLongerThanTheMessage() throws Exception {
    LogEntry internal = new LogEntry(9, null).internal(true);
    LogEntries entries = new LogEntries().add(new LogEntry(7, TEXT), internal);
    Message message = new ObjectMessage(null, entries);

    LogEntry[] found = read(message).<LogEntries>getObject().toArray();

    assertEquals(List.of(7L, 9L), Arrays.stream(found).map(LogEntry::term).toList());
    assertArrayEquals(TEXT, found[0].command());
    assertNull(found[1].command());
    assertTrue(found[1].internal());
    requireRefused(message, TEXT.length);
  }

  @Test
  void aListOfNumbersIsNotLongerThanTheMessage() throws Exception {
    Message message = new ObjectMessage(null, new SeqnoList(70, 100).add(120).add(169));

    List<Long> found = new ArrayList<>();
    read(message).<SeqnoList>getObject().forEach(found::add);
    assertEquals(List.of(120L, 169L), found);
    requireRefused(message, 70);
  }

  @Test
  void aFragmentIsPartOfAMessageThatFitsIntoTheMemory() throws Exception {
    List<String> whole = new ArrayList<>();
    PlainMessages fragments = new PlainMessages();
    fragments.setUpProtocol(
        new Protocol() {
          @Override
          public Object up(Message message) {
            return whole.add(new String(message.getArray(), UTF_8));
          }
        });

    for (FragHeader part :
        List.of(
            new FragHeader(1, 0, HUGE), // Of so many.
            new FragHeader(2, 2, 2),
            new FragHeader(3, 0, 2),
            new FragHeader(3, 1, 2))) {
      fragments.up(
          new BytesMessage(null, TEXT).setSrc(new IpAddress(1)).putHeader(fragments.getId(), part));
    }

    assertEquals(List.of("texttext"), whole);
  }

  /** The next message on the same connection arrives. */
  @Test
  void aMessageThatClaimsTooMuchIsDiscarded() throws Exception {
    BlockingQueue<String> received = new LinkedBlockingQueue<>();
    InetAddress host = InetAddress.getLoopbackAddress();
    int port = FreePorts.one();
    ParallelTcp tcp = new ParallelTcp();
    tcp.setBindAddress(host).setBindPort(port);
    tcp.setThreadFailureListener(error -> received.add(error.toString()));
    try (JChannel channel = new JChannel(List.of(tcp));
        Socket other = new Socket(host, port(channel, port))) {
      channel.setReceiver(
          new Receiver() {
            @Override
            public void receive(Message message) {
              received.add(new String(message.getArray(), UTF_8));
            }
          });
      DataOutputStream out = new DataOutputStream(other.getOutputStream());
      greet(out);
      Message message =
          new BytesMessage(null, TEXT)
              .setSrc(new IpAddress(host, 1))
              .putHeader(tcp.getId(), new TpHeader("test"));

      send(out, claiming(bytes(message), TEXT.length, HUGE));
      send(out, bytes(message));

      assertEquals("text", received.poll(60, TimeUnit.SECONDS));
    }
  }

  private static int port(JChannel connected, int port) throws Exception {
    connected.connect("test");
    return port;
  }

  /* As JGroups begins a connection. */
  private static void greet(DataOutputStream out) throws IOException {
    IpAddress address = new IpAddress(InetAddress.getLoopbackAddress(), 1);
    out.write(Connection.cookie);
    out.writeShort(Version.version);
    out.writeShort(address.serializedSize());
    address.writeTo(out);
  }

  private static void send(DataOutputStream out, byte[] message) throws IOException {
    out.writeInt(message.length);
    out.write(message);
  }

  /* With the version and the flags before it. */
  private static byte[] bytes(Message message) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    Util.writeMessage(message, new DataOutputStream(bytes), true);
    return bytes.toByteArray();
  }

  private static Message read(byte[] bytes) throws IOException, ClassNotFoundException {
    return PlainMessages.read(new ByteArrayDataInputStream(bytes, 3, bytes.length - 3));
  }

  private static Message read(Message message) throws IOException, ClassNotFoundException {
    return read(bytes(message));
  }

  private static void requireRefused(Message message, int length) throws IOException {
    byte[] claiming = claiming(bytes(message), length, HUGE);
    assertThrows(IOException.class, () -> read(claiming));
  }

  /* Replaces the last such number. */
  private static byte[] claiming(byte[] bytes, int length, int instead) {
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    int at = bytes.length - Integer.BYTES;
    while (buffer.getInt(at) != length) {
      at--;
    }
    return buffer.putInt(at, instead).array();
  }
}
