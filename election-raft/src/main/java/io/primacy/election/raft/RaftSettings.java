package io.primacy.election.raft;

import io.primacy.election.internal.stores.ServerList;
import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.Setting;
import io.primacy.election.spi.Settings;
import io.primacy.election.spi.embedded.TlsFiles;
import io.primacy.election.spi.embedded.VoterAddress;
import io.primacy.election.spi.embedded.VoterSettings;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The settings of the Raft store, whose keys begin with {@code primacy.election.raft.}.
 *
 * <p>A process is either a voter, listed in {@code members}, or a <em>client</em>, which keeps no
 * log and sends its requests to a voter. A voter listens on two ports: the configured one for other
 * voters, and the next higher one for clients.
 */
final class RaftSettings {

  static final Setting<List<VoterAddress>> MEMBERS =
      VoterSettings.MEMBERS.checked(RaftSettings::requireSeparatePorts).optional();

  static final Setting<List<ClientEndpoint>> CONNECT =
      Setting.of(
              "connect",
              "where a client reaches voters, as host:port,host:port; by default the port after that"
                  + " of each member",
              "write host:port, separated by commas",
              raw -> split(raw).stream().map(ClientEndpoint::parse).toList())
          .optional();

  static final Setting<String> LOG_DIR =
      Setting.text("log-dir", "the directory a voter keeps its log in").optional();

  static final Setting<Integer> SNAPSHOT_AFTER =
      Setting.integer("snapshot-after", "the bytes of log after which a snapshot is taken")
          .checked(RaftSettings::checkSnapshotAfter)
          .withDefault(1024 * 1024);

  static final Setting<Integer> STORAGE_LIMIT =
      Setting.integer(
              "storage-limit",
              "the bytes that all records may take together; each counts as 1024 at least")
          .checked(RaftSettings::checkStorageLimit)
          .withDefault(16 * 1024 * 1024);

  static final Setting<Duration> FAILURE_TIMEOUT =
      VoterSettings.timeout(
              "failure-timeout",
              "how long a voter may be silent; by default a quarter of the lease, 500 ms to 10 s")
          .optional();

  static final Setting<Duration> HANDSHAKE_TIMEOUT =
      VoterSettings.timeout(
              "handshake-timeout", "how long a new connection may take to identify the other side")
          .withDefault(Duration.ofSeconds(2));

  static final Setting<String> CONFIG_FILE =
      Setting.text("config-file", "a JGroups stack of your own, as XML").optional();

  static final List<Setting<?>> ALL =
      List.of(
          MEMBERS,
          VoterSettings.ID,
          VoterSettings.ROLE,
          CONNECT,
          VoterSettings.CLUSTER,
          LOG_DIR,
          VoterSettings.BIND,
          VoterSettings.ALLOW_TWO_VOTERS,
          SNAPSHOT_AFTER,
          STORAGE_LIMIT,
          FAILURE_TIMEOUT,
          HANDSHAKE_TIMEOUT,
          CONFIG_FILE,
          TlsFiles.KEYSTORE,
          TlsFiles.KEYSTORE_PASSWORD,
          TlsFiles.TRUSTSTORE,
          TlsFiles.TRUSTSTORE_PASSWORD,
          VoterSettings.INSECURE);

  private static final int MIN_SNAPSHOT_AFTER_BYTES = 1024;
  private static final int MIN_STORAGE_LIMIT_BYTES = 1024 * 1024;

  private RaftSettings() {}

  /**
   * Returns this process's entry in the list of members, or empty if the process is a client.
   *
   * @throws BackendException if the settings contradict each other
   */
  static Optional<VoterAddress> localVoter(BackendContext context) {
    Optional<VoterAddress> self = VoterSettings.self(context, "raft", LOG_DIR);
    if (self.isEmpty() && clientEndpoints(context.settings()).isEmpty()) {
      throw new BackendException(
          "A client needs the address of a voter. Set primacy.election.raft.members or"
              + " primacy.election.raft.connect.");
    }
    return self;
  }

  /**
   * Returns whether the configuration is a voter's. Unlike {@link #localVoter}, this ignores how
   * the current process runs: an operator command is a client even if it uses a voter's
   * configuration.
   */
  static boolean isVoterConfiguration(BackendContext context) {
    Settings settings = context.settings();
    String id = settings.find(VoterSettings.ID).orElse(context.node());
    return !settings.find(VoterSettings.ROLE).equals(Optional.of(VoterSettings.Role.CLIENT))
        && settings.find(MEMBERS).orElse(List.of()).stream()
            .anyMatch(voter -> voter.id().equals(id));
  }

  static List<ClientEndpoint> clientEndpoints(Settings settings) {
    return settings
        .find(CONNECT)
        .orElseGet(() ->
            settings.find(MEMBERS).orElse(List.of()).stream()
                .map(ClientEndpoint::forVoter)
                .toList());
  }

  /**
   * Returns each voter's {@code host:port}, which the {@code doctor} command counts to tell how
   * many voters may fail. Falls back to {@code connect} if {@code members} is not set.
   */
  static Set<String> servers(Settings settings) {
    List<VoterAddress> members = settings.find(MEMBERS).orElse(List.of());
    Stream<String> addresses =
        members.isEmpty()
            ? clientEndpoints(settings).stream().map(ClientEndpoint::toString)
            : members.stream().map(VoterAddress::where);
    return addresses.collect(Collectors.toCollection(TreeSet::new));
  }

  static Duration failureTimeout(Settings settings, Duration lease) {
    return settings
        .find(FAILURE_TIMEOUT)
        .orElseGet(() ->
            VoterSettings.within(
                lease.dividedBy(4), Duration.ofMillis(500), Duration.ofSeconds(10)));
  }

  private static List<String> split(String raw) {
    return Arrays.stream(ServerList.requireCommas(raw).split(","))
        .map(String::strip)
        .filter(part -> !part.isEmpty())
        .toList();
  }

  private static void requireSeparatePorts(List<VoterAddress> members) {
    for (VoterAddress voter : members) {
      ClientEndpoint clients = ClientEndpoint.forVoter(voter);
      for (VoterAddress other : members) {
        if (other.host().equalsIgnoreCase(clients.host()) && other.port() == clients.port()) {
          throw new IllegalArgumentException(
              "write ports that differ by at least 2, because each voter also uses the next port for"
                  + " clients; "
                  + voter.id()
                  + " and "
                  + other.id()
                  + " both use "
                  + other.where());
        }
      }
    }
  }

  private static void checkSnapshotAfter(int bytes) {
    if (bytes < MIN_SNAPSHOT_AFTER_BYTES) {
      throw new IllegalArgumentException("write at least " + MIN_SNAPSHOT_AFTER_BYTES);
    }
  }

  private static void checkStorageLimit(int bytes) {
    if (bytes < MIN_STORAGE_LIMIT_BYTES) {
      throw new IllegalArgumentException("write at least " + MIN_STORAGE_LIMIT_BYTES);
    }
  }
}
