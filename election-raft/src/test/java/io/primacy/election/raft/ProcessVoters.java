package io.primacy.election.raft;

import io.primacy.election.spi.ElectionBackend;
import io.primacy.voters.VoterProcesses;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Three voters in processes of their own. */
final class ProcessVoters extends VoterProcesses {

  ProcessVoters() throws IOException {
    this(TestVoters.LEASE);
  }

  ProcessVoters(Duration lease) throws IOException {
    this(lease, "127.0.0.1", List.of());
  }

  /**
   * @param host of each voter, where ID stands for its name
   * @param options for Java, also with ID
   */
  ProcessVoters(Duration lease, String host, List<String> options) throws IOException {
    super(new Program(VoterProcess.class, options, host, TestVoters.PORTS_EACH, lease));
  }

  @Override
  public ElectionBackend client(String... of) {
    return TestVoters.open("client", Map.of("connect", connect(of)), Duration.ofSeconds(1));
  }

  String connect(String... of) {
    List<String> some = of.length == 0 ? ids() : List.of(of);
    return some.stream()
        .map(id -> "127.0.0.1:" + (port(id) + ClientEndpoint.PORT_OFFSET))
        .collect(Collectors.joining(","));
  }
}
