package io.primacy.election.raft;

import io.primacy.election.internal.stores.DaemonThreads;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.ProtocolException;
import java.net.Socket;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;

/**
 * A connection between a client and a voter. Receives frames, and sends them from a bounded queue.
 */
final class Wire {

  /** A connection with more frames in its queue is closed. */
  private static final int MAX_QUEUED_FRAMES = 4096;

  private final Socket plainSocket;
  private final Memory memory;
  private final DataInputStream in;
  private final OutputStream sink;
  private final BlockingQueue<byte[]> sendQueue = new ArrayBlockingQueue<>(MAX_QUEUED_FRAMES);
  private final Thread writer;
  private int lastFrameBytes; // The length of the last frame. Used by the receiving thread only.

  /** A connection's memory budget. */
  interface Memory {

    /** A budget without a limit, for the client's side of a connection. */
    Memory UNLIMITED =
        new Memory() {
          @Override
          public boolean tryReserve(int bytes) {
            return true;
          }

          @Override
          public void release(int bytes) {}

          @Override
          public void releaseAll() {}
        };

    /** Returns the error for a connection that has exhausted its memory budget. */
    static ProtocolException exhausted() {
      return new ProtocolException("clients at this address, or all together, use too much memory");
    }

    /** Reserves memory. Returns false, and reserves nothing, if there is not enough. */
    boolean tryReserve(int bytes);

    /** Releases reserved memory. */
    void release(int bytes);

    /** Releases all memory, and refuses to reserve more. Idempotent. */
    void releaseAll();
  }

  /**
   * Wraps a connected socket. Nothing is sent before {@link #start}.
   *
   * @param socket the socket to read and write, with TLS if that is configured
   * @param plainSocket the underlying plain socket, or the same as {@code socket} without TLS.
   *     Closing a TLS socket waits until the other side has read all data, without a limit; closing
   *     the plain socket does not wait.
   */
  Wire(Socket socket, Socket plainSocket, String name, Memory memory) throws IOException {
    this.plainSocket = plainSocket;
    this.memory = memory;
    plainSocket.setTcpNoDelay(true);
    this.in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    this.sink = new BufferedOutputStream(socket.getOutputStream());
    this.writer = DaemonThreads.create(name + "-out", this::writeLoop);
  }

  void start() {
    writer.start();
  }

  /**
   * Waits for a frame. This releases the previous frame's memory, so it must no longer be in use.
   */
  Frame receive() throws IOException {
    memory.release(lastFrameBytes);
    lastFrameBytes = 0;
    int length = Frame.receiveLength(in);
    if (!memory.tryReserve(length)) {
      // Reserve before allocating, because the rest of the frame may never arrive.
      throw Memory.exhausted();
    }
    lastFrameBytes = length;
    return Frame.receive(in, length);
  }

  /** Queues a frame without waiting. Closes the connection if the queue is full. */
  void send(byte[] frame) {
    if (!memory.tryReserve(frame.length) || !sendQueue.offer(frame)) {
      close();
    }
  }

  /** Closes the connection. Idempotent. */
  void close() {
    memory.releaseAll();
    writer.interrupt();
    try {
      plainSocket.close();
    } catch (IOException _) {
      // The socket is unusable either way.
    }
  }

  private void writeLoop() {
    try {
      DataOutputStream stream = new DataOutputStream(sink);
      while (!plainSocket.isClosed()) {
        for (byte[] frame = sendQueue.take(); frame != null; frame = sendQueue.poll()) {
          Frame.send(stream, frame);
          memory.release(frame.length);
        }
        stream.flush();
      }
    } catch (IOException | InterruptedException _) {
      close();
    }
  }

  /**
   * A message between a client and a voter. Encoded as its length in four bytes, its kind in one
   * byte, and the fields of this kind in a fixed order.
   */
  static final class Frame {

    /** The beginning of the first frame of a client. */
    static final long MAGIC = 0x5052494d41435931L; // "PRIMACY1"

    private static final int TLS_ALERT = 0x15;
    private static final int TLS_HANDSHAKE = 0x16;
    private static final int TLS_VERSION = 3; // The major version, the same in all versions.

    /** The first bytes of a JGroups connection: "bela" in ASCII. */
    private static final int JGROUPS_MAGIC = 0x62656c61;

    /** Enough for the largest value with its path and the other fields. */
    private static final int MAX_FRAME_BYTES = 128 * 1024;

    /**
     * The kind of a frame, encoded as a letter. Each constant names its sender, and then its fields
     * in order. The "counter" is the highest version in the voter's replica.
     */
    enum Kind {
      /** Client: magic, cluster. */
      HELLO('h'),
      /** Voter: why it refuses the client. */
      REFUSED('x'),
      /**
       * Voter: its {@link VoterState}. Answers HELLO and PING, and is also sent after each change.
       */
      STATE('s'),
      /** Client: no fields. */
      PING('p'),
      /** Client: call id, path, the version that the voter must have reached. */
      READ('r'),
      /** Client: request id, path, expected version, value, whether it may be a renewal. */
      WRITE('w'),
      /** Client: path. Answered by a hint. */
      WATCH('f'),
      /** Client: path. */
      UNWATCH('u'),
      /** Voter: call id, counter, record. */
      READING('R'),
      /** Voter: request id, version, counter, existing record if the write was refused. */
      APPLIED('W'),
      /**
       * Voter: request id, why the write failed, and whether the voter refused it, so that it has
       * no effect. Without the last field, the outcome is not known.
       */
      FAILED('F'),
      /** Voter: path, counter, the record's version. */
      HINT('H');

      private final char letter;

      Kind(char letter) {
        this.letter = letter;
      }

      private static Kind of(byte letter) throws IOException {
        for (Kind kind : values()) {
          if (kind.letter == letter) {
            return kind;
          }
        }
        throw new ProtocolException(
            "it sent a frame of kind " + letter + ", which is not known here");
      }
    }

    /** Writes the fields of a frame. */
    @FunctionalInterface
    interface Content {
      void writeTo(DataOutputStream out) throws IOException;
    }

    private final Kind kind;
    private final DataInputStream content;

    private Frame(Kind kind, DataInputStream content) {
      this.kind = kind;
      this.content = content;
    }

    Kind kind() {
      return kind;
    }

    DataInputStream content() {
      return content;
    }

    static byte[] encode(Kind kind, Content content) {
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      try (DataOutputStream out = new DataOutputStream(bytes)) {
        out.writeByte(kind.letter);
        content.writeTo(out);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      return bytes.toByteArray();
    }

    static byte[] hello(String cluster) {
      return encode(
          Kind.HELLO,
          out -> {
            out.writeLong(MAGIC);
            out.writeUTF(cluster);
          });
    }

    static byte[] read(long call, String path, long minVersion) {
      return encode(
          Kind.READ,
          out -> {
            out.writeLong(call);
            out.writeUTF(path);
            out.writeLong(minVersion);
          });
    }

    static void send(DataOutputStream out, byte[] frame) throws IOException {
      out.writeInt(frame.length);
      out.write(frame);
    }

    private static int receiveLength(DataInputStream in) throws IOException {
      int length = in.readInt();
      if (length < 1 || length > MAX_FRAME_BYTES) {
        throw new ProtocolException(describeInvalidLength(length));
      }
      return length;
    }

    static Frame receive(DataInputStream in) throws IOException {
      return receive(in, receiveLength(in));
    }

    private static Frame receive(DataInputStream in, int length) throws IOException {
      byte[] bytes = new byte[length];
      in.readFully(bytes);
      return new Frame(
          Kind.of(bytes[0]), new DataInputStream(new ByteArrayInputStream(bytes, 1, length - 1)));
    }

    /*
     * Explains an invalid frame length, which may really be the first bytes of another protocol.
     */
    private static String describeInvalidLength(int length) {
      int type = length >>> 24;
      if ((type == TLS_ALERT || type == TLS_HANDSHAKE) && ((length >>> 16) & 0xff) == TLS_VERSION) {
        return "it uses TLS, and this process does not. Set primacy.election.raft.tls-keystore and"
            + " tls-truststore";
      }
      return length == JGROUPS_MAGIC
          ? "it is a voter that uses this port for voters. Correct primacy.election.raft.members there"
          : "it sent a frame of " + length + " bytes";
    }

    static void writeRecord(DataOutputStream out, Optional<StoredRecord> record)
        throws IOException {
      out.writeBoolean(record.isPresent());
      if (record.isPresent()) {
        out.writeLong(record.get().version());
        writeBytes(out, record.get().value());
      }
    }

    static Optional<StoredRecord> readRecord(DataInputStream in) throws IOException {
      if (!in.readBoolean()) {
        return Optional.empty();
      }
      long version = in.readLong();
      if (version <= 0) {
        throw new ProtocolException("it sent a record of version " + version);
      }
      return Optional.of(new StoredRecord(version, readBytes(in)));
    }

    static void writeBytes(DataOutputStream out, byte[] bytes) throws IOException {
      out.writeInt(bytes.length);
      out.write(bytes);
    }

    static byte[] readBytes(DataInputStream in) throws IOException {
      int length = in.readInt();
      if (length < 0 || length > in.available()) {
        throw new ProtocolException("it sent a value of " + length + " bytes in a shorter frame");
      }
      byte[] bytes = new byte[length];
      in.readFully(bytes);
      return bytes;
    }
  }
}
