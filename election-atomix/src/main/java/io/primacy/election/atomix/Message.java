package io.primacy.election.atomix;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.CorruptedFrameException;
import io.netty.handler.codec.MessageToByteEncoder;
import io.netty.handler.codec.ReplayingDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A request or its reply, as {@link NettyTransport} sends it. The wire format is that of Atomix's
 * messaging, which preview 14 speaks too.
 *
 * @param subject a request's topic; null for a reply
 * @param status {@link #OK}, or the reason why a reply has no content
 */
@SuppressWarnings("ArrayRecordComponent") // Messages are not compared.
record Message(long id, @Nullable String subject, int status, byte[] content) {

  static final int OK = 0;
  static final int NOT_HANDLED = 1;
  static final int FAILED = 2;

  private static final int VERSION = 1;
  private static final int REQUEST = 1;
  private static final int REPLY = 2;

  /* Enough for 64 records of the greatest size that the SPI permits, with their names. */
  private static final int MAX_CONTENT_BYTES = 8 * 1024 * 1024;
  // A varint has 7 bits per byte, except that its ninth byte has no continuation bit.
  private static final int LAST_SHIFT = 56;

  static Message request(long id, String subject, byte[] content) {
    return new Message(id, subject, OK, content);
  }

  Message reply(int status, byte[] content) {
    return new Message(id, null, status, content);
  }

  /** Reads the greeting, then the address of the other side, which is not used, then messages. */
  static final class Decoder extends ReplayingDecoder<Void> {

    private final int clusterHash;
    private boolean greetingRead;
    private boolean addressRead;

    Decoder(int clusterHash) {
      this.clusterHash = clusterHash;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
      if (!greetingRead) {
        if (in.readInt() != clusterHash) {
          throw new CorruptedFrameException("it does not belong to this cluster");
        }
        in.skipBytes(Short.BYTES); // The version of the format; there is only one.
        out.add(new Greeting());
        greetingRead = true;
        return;
      }
      if (!addressRead) {
        in.skipBytes(in.readUnsignedByte());
        in.skipBytes(Integer.BYTES);
        addressRead = true;
        checkpoint();
      }
      int type = in.readByte();
      long id = readVarLong(in);
      long length = readVarLong(in);
      if (length < 0 || length > MAX_CONTENT_BYTES) {
        throw new CorruptedFrameException("it announced a message of " + length + " bytes");
      }
      byte[] content = readBytes(in, (int) length);
      switch (type) {
        case REQUEST ->
            out.add(
                request(
                    id,
                    new String(readBytes(in, in.readUnsignedShort()), StandardCharsets.UTF_8),
                    content));
        case REPLY -> out.add(new Message(id, null, in.readByte(), content));
        default -> throw new CorruptedFrameException("it sent a message of type " + type);
      }
    }

    private static byte[] readBytes(ByteBuf in, int length) {
      // Throws before the array is allocated if not all bytes have arrived.
      ByteBuf part = in.readSlice(length);
      byte[] bytes = new byte[length];
      part.readBytes(bytes);
      return bytes;
    }

    private static long readVarLong(ByteBuf in) {
      long number = 0;
      for (int shift = 0; shift < LAST_SHIFT; shift += 7) {
        byte next = in.readByte();
        number |= (next & 0x7FL) << shift;
        if (next >= 0) {
          return number;
        }
      }
      return number | (long) in.readByte() << LAST_SHIFT;
    }
  }

  /** The handshake that each side sends first: the cluster name's hash and the format version. */
  record Greeting() {}

  /** Writes the greeting, then an address, which the format requires, then messages. */
  static final class Encoder extends MessageToByteEncoder<Object> {

    /*
     * The format requires an address here, which no voter uses.
     */
    private static final byte[] ADDRESS = {127, 0, 0, 1};

    private final int clusterHash;
    private boolean addressWritten;

    Encoder(int clusterHash) {
      this.clusterHash = clusterHash;
    }

    @Override
    protected void encode(ChannelHandlerContext context, Object outbound, ByteBuf out) {
      if (outbound instanceof Greeting) {
        out.writeInt(clusterHash).writeShort(VERSION);
        return;
      }
      Message message = (Message) outbound;
      if (!addressWritten) {
        out.writeByte(ADDRESS.length).writeBytes(ADDRESS).writeInt(0);
        addressWritten = true;
      }
      String subject = message.subject();
      out.writeByte(subject == null ? REPLY : REQUEST);
      writeVarLong(out, message.id());
      writeVarLong(out, message.content().length);
      out.writeBytes(message.content());
      if (subject == null) {
        out.writeByte(message.status());
      } else {
        byte[] name = subject.getBytes(StandardCharsets.UTF_8);
        out.writeShort(name.length).writeBytes(name);
      }
    }

    private static void writeVarLong(ByteBuf out, long number) {
      long rest = number;
      for (int shift = 0; shift < LAST_SHIFT && rest >>> 7 != 0; shift += 7) {
        out.writeByte((int) ((rest & 0x7F) | 0x80));
        rest >>>= 7;
      }
      out.writeByte((int) rest);
    }
  }
}
