package io.primacy.election.raft;

import io.primacy.election.spi.embedded.DataDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.jgroups.protocols.raft.PersistentState;
import org.jgroups.util.ByteArrayDataInputStream;
import org.jspecify.annotations.Nullable;

/** The file with the snapshot of a voter: a checksum, followed by the snapshot. */
final class SnapshotFile {

  static final String NAME = "snapshot";

  private SnapshotFile() {}

  /** Returns the file content for a snapshot. */
  static byte[] encode(ByteBuffer content) {
    byte[] bytes = new byte[Integer.BYTES + content.remaining()];
    ByteBuffer out = ByteBuffer.wrap(bytes);
    out.position(Integer.BYTES).put(content.duplicate());
    out.putInt(0, checksumOf(bytes));
    return bytes;
  }

  /** Returns the snapshot without its checksum, or null if there is none. */
  static byte @Nullable [] read(Path directory) throws IOException {
    Path file = directory.resolve(NAME);
    if (!Files.exists(file)) {
      return null;
    }
    byte[] bytes = DataDirectory.read(file);
    if (bytes.length < Integer.BYTES || ByteBuffer.wrap(bytes).getInt() != checksumOf(bytes)) {
      throw DamagedLog.exception(directory, "the file named snapshot has a wrong checksum");
    }
    return Arrays.copyOfRange(bytes, Integer.BYTES, bytes.length);
  }

  /**
   * Returns a snapshot's {@linkplain Formats format}, which is stored after the member list that
   * JGroups-raft writes.
   */
  static int format(ByteBuffer snapshot) throws IOException {
    ByteArrayDataInputStream in = new ByteArrayDataInputStream(snapshot.duplicate());
    new PersistentState().readFrom(in);
    return in.readInt();
  }

  private static int checksumOf(byte[] snapshot) {
    return Metadata.checksum(snapshot, Integer.BYTES, snapshot.length - Integer.BYTES);
  }
}
