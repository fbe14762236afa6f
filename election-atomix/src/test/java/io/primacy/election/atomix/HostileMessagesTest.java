package io.primacy.election.atomix;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.esotericsoftware.kryo.io.Output;
import io.atomix.cluster.MemberId;
import io.atomix.core.map.AtomicMapType;
import io.atomix.primitive.operation.OperationId;
import io.atomix.primitive.operation.PrimitiveOperation;
import io.atomix.protocols.raft.ReadConsistency;
import io.atomix.protocols.raft.partition.impl.RaftNamespaces;
import io.atomix.protocols.raft.protocol.OpenSessionRequest;
import io.atomix.utils.serializer.Serializer;
import io.primacy.testing.JavaCommand;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What a few bytes to a voter's port can do to its process, which runs as {@code ./primacy} does.
 */
@Tag("service")
final class HostileMessagesTest {

  private static final int NAME = 1;
  private static final int BYTES = 18; // By the library's number for byte[].
  private static final int NEW_OBJECT = 1;

  @TempDir Path directory;

  @Test
  void aClassThatAMessageNamesIsNotCreated() throws Exception {
    assertEquals("serves", after("names"));
  }

  @Test
  void anArrayThatAMessageOnlyAnnouncesIsNotAllocated() throws Exception {
    assertEquals("serves", after("lengths"));
  }

  @Test
  @Tag("soak")
  void messagesWithoutAnEndUseLimitedMemory() throws Exception {
    assertEquals("serves", after("beginnings"));
  }

  private String after(String messages) throws Exception {
    Process process =
        JavaCommand.of(Target.class)
            .options(
                "-Xmx96m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+ExitOnOutOfMemoryError",
                "--add-opens",
                "java.base/java.util=ALL-UNNAMED",
                "--add-opens",
                "java.base/java.util.concurrent.atomic=ALL-UNNAMED")
            .arguments(directory.toString(), messages)
            .toProcessBuilder()
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    String said =
        new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
            .lines()
            .reduce("", (earlier, last) -> last);
    assertTrue(process.waitFor(30, TimeUnit.SECONDS));
    return said;
  }

  /** Another process: a voter, and clients that send it such messages. */
  static final class Target {

    private static final List<BareClient> CONNECTED = new ArrayList<>();

    private Target() {}

    public static void main(String[] args) {
      // An application server's threads may know neither this backend nor the library.
      Thread.currentThread().setContextClassLoader(ClassLoader.getPlatformClassLoader());
      try (TestVoters voters = TestVoters.started("n1")) {
        voters.awaitLeader();
        if (args[1].equals("names")) {
          send(voters, "election-vote", named());
        } else if (args[1].equals("beginnings")) {
          for (int i = 0; i < 40; i++) { // All together have more than the memory.
            begin(voters);
          }
        } else {
          send(voters, "election-vote", announced());
          send(voters, "election-open", session(announced()));
          voters
              .voter("n1")
              .client()
              .command(
                  PrimitiveOperation.operation(
                      OperationId.command("putIfAbsentWithTtl"), announced()),
                  answer -> "")
              .handle((answer, error) -> answer)
              .get(20, TimeUnit.SECONDS);
        }
        TestVoters.commit(voters.voter("n1"), "x", 0, "value");
        System.out.println(System.getProperty("created", "serves"));
      } catch (Exception e) {
        System.out.println(e);
      }
      System.out.flush();
      Runtime.getRuntime().halt(0);
    }

    private static void begin(TestVoters voters) throws IOException {
      BareClient client = new BareClient("primacy", voters.port("n1"));
      CONNECTED.add(client);
      client.stateAddress(127, 0, 0, 1);
      try {
        client.begin(8_000_000);
      } catch (IOException e) {
        // The voter has had enough.
      }
    }

    private static void send(TestVoters voters, String subject, byte[] content) throws IOException {
      try (BareClient client = new BareClient("primacy", voters.port("n1"))) {
        client.stateAddress(127, 0, 0, 1);
        client.request(subject, content);
        client.hears();
      }
    }

    private static byte[] session(byte[] config) {
      return Serializer.using(RaftNamespaces.RAFT_PROTOCOL)
          .encode(
              OpenSessionRequest.builder()
                  .withMemberId(MemberId.from("client"))
                  .withServiceName("other")
                  .withServiceType(AtomicMapType.instance())
                  .withServiceConfig(config)
                  .withReadConsistency(ReadConsistency.LINEARIZABLE)
                  .withMinTimeout(1000)
                  .withMaxTimeout(1000)
                  .build());
    }

    private static byte[] named() {
      Output out = new Output(1000);
      out.writeVarInt(NAME, true);
      out.writeVarInt(0, true);
      out.writeString("io.primacy.election.atomix.HostileMessagesTest$Named");
      return out.toBytes();
    }

    private static byte[] announced() {
      Output out = new Output(1000);
      out.writeVarInt(BYTES, true);
      out.writeVarInt(NEW_OBJECT, true);
      out.writeVarInt(Integer.MAX_VALUE - 10, true);
      return out.toBytes();
    }
  }

  /** Says so when it is created. */
  static final class Named {

    static {
      System.setProperty("created", "the class was created");
    }
  }
}
