package io.primacy.election.atomix;

import io.primacy.election.spi.ElectionBackend;
import io.primacy.voters.VoterProcesses;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Three voters in processes of their own. */
final class ProcessVoters extends VoterProcesses {

  static final List<String> OPTIONS =
      List.of(
          // Atomix can swallow this error. Java's last line then names it as the voter's state.
          "-XX:+ExitOnOutOfMemoryError",
          "--add-opens=java.base/java.util=ALL-UNNAMED",
          "--add-opens=java.base/java.util.concurrent.atomic=ALL-UNNAMED");

  ProcessVoters() throws IOException {
    this(TestVoters.LEASE);
  }

  ProcessVoters(Duration lease) throws IOException {
    this(lease, "127.0.0.1", List.of());
  }

  ProcessVoters(Duration lease, String host, List<String> options) throws IOException {
    super(
        new Program(
            VoterProcess.class,
            Stream.concat(OPTIONS.stream(), options.stream()).toList(),
            host,
            1,
            lease));
  }

  /** Always of all voters, because Atomix finds the leader by itself. */
  @Override
  public ElectionBackend client(String... of) {
    return TestVoters.open("client-of-them", Map.of("members", members()), Duration.ofSeconds(1));
  }
}
