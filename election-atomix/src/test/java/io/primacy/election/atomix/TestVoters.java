package io.primacy.election.atomix;

import io.atomix.protocols.raft.impl.RaftContext;
import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.Settings;
import io.primacy.voters.LocalVoters;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Voters in this process, each as the provider opens it. */
final class TestVoters extends LocalVoters<AtomixBackend> {

  static final Duration LEASE = Duration.ofSeconds(2);

  private TestVoters(List<String> ids) throws IOException {
    super(1, ids);
  }

  static TestVoters of(String... ids) throws IOException {
    return new TestVoters(List.of(ids));
  }

  /** Voters that are open. */
  static TestVoters started(String... ids) throws IOException {
    TestVoters voters = of(ids);
    voters.startAll();
    return voters;
  }

  TestVoters with(String setting, String value) {
    addSetting(setting, value);
    return this;
  }

  Map<String, String> settings(String id) {
    return settings(id, "data-dir");
  }

  @Override
  protected AtomixBackend openVoter(String id) {
    return (AtomixBackend) open(id, settings(id));
  }

  @Override
  protected Optional<String> leader() {
    List<String> leaders = started().keySet().stream().filter(id -> raft(id).isLeader()).toList();
    return leaders.size() == 1
            && started().keySet().stream().allMatch(id -> follows(id, leaders.get(0)))
        ? Optional.of(leaders.get(0))
        : Optional.empty();
  }

  private boolean follows(String id, String leader) {
    return raft(id).getState() == RaftContext.State.READY
        && raft(id).getLeader() != null
        && raft(id).getLeader().memberId().id().equals(leader);
  }

  @Override
  protected String states() {
    return started().keySet().stream()
        .map(id ->
            "%s is %s in term %d, %s"
                .formatted(id, raft(id).getRole(), raft(id).getTerm(), raft(id).getState()))
        .collect(Collectors.joining("; "));
  }

  RaftContext raft(String id) {
    return voter(id).voter().raft();
  }

  static ElectionBackend open(String node, Map<String, String> raw) {
    return open(node, raw, LEASE);
  }

  static ElectionBackend open(String node, Map<String, String> raw, Duration callTimeout) {
    return open(node, raw, callTimeout, LEASE);
  }

  static ElectionBackend open(
      String node, Map<String, String> raw, Duration callTimeout, Duration lease) {
    Settings settings = checked(raw);
    return new AtomixProvider()
        .open(new BackendContext("test", node, settings, callTimeout, lease, Environment.system()));
  }

  static Settings checked(Map<String, String> raw) {
    List<String> problems = new ArrayList<>();
    Settings settings =
        Settings.check("election.atomix.", new AtomixProvider().settings(), raw, problems);
    if (!problems.isEmpty()) {
      throw new IllegalArgumentException(problems.toString());
    }
    return settings;
  }
}
