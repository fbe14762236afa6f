package io.primacy.election.spi.embedded;

import io.primacy.election.Names;
import io.primacy.election.internal.stores.ServerList;
import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.Setting;
import io.primacy.election.spi.Settings;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The settings that all stores with embedded voters share. */
public final class VoterSettings {

  private static final String MEMBERS_FORM =
      "write all voters as id=host:port, separated by commas, each id and each address once";

  /** All voters. */
  public static final Setting<List<VoterAddress>> MEMBERS =
      Setting.of(
          "members",
          "all voters, as n1=host:port,n2=host:port,w=host:port",
          MEMBERS_FORM,
          VoterSettings::parseMembers);

  /** Which of the members this process is. */
  public static final Setting<String> ID =
      Setting.text("id", "which of the members this is; by default the node's name").optional();

  /** Whether this process votes. */
  public static final Setting<Role> ROLE =
      Setting.of(
              "role",
              "voter or client; by default voter when the node is among the members",
              "write voter or client",
              Role::parse)
          .optional();

  /** The name of the cluster. */
  public static final Setting<String> CLUSTER =
      Setting.text("cluster", "a name that keeps this cluster apart from others")
          .checked(name -> Names.requireValid("cluster", name))
          .withDefault("primacy");

  /** The local address to listen on. */
  public static final Setting<String> BIND =
      Setting.text(
              "bind", "the local address to listen on; by default the voter's address in members")
          .optional();

  /** Whether a cluster can consist of two voters. */
  public static final Setting<Boolean> ALLOW_TWO_VOTERS =
      Setting.flag("allow-two-voters", "whether two voters without a witness are allowed")
          .withDefault(false);

  /** Whether a voter can be reached without TLS. */
  public static final Setting<Boolean> INSECURE =
      Setting.flag(
              "insecure", "whether a voter may accept connections from other machines without TLS")
          .withDefault(false);

  private VoterSettings() {}

  /** The role of a process in the cluster. */
  public enum Role {
    /** Keeps the records and votes. */
    VOTER,
    /** Uses the records through the voters. */
    CLIENT;

    private static Role parse(String raw) {
      return switch (raw.toLowerCase(Locale.ROOT)) {
        case "voter" -> VOTER;
        case "client" -> CLIENT;
        default -> throw new IllegalArgumentException("write voter or client");
      };
    }
  }

  /**
   * Returns this process's entry in {@link #MEMBERS}; empty if the process is a client.
   *
   * @param provider the store's name, for messages: {@code raft}
   * @param directory the setting with the directory of the log
   * @throws BackendException if the settings contradict each other
   */
  public static Optional<VoterAddress> self(
      BackendContext context, String provider, Setting<String> directory) {
    Settings settings = context.settings();
    String prefix = "primacy.election." + provider + ".";
    List<VoterAddress> members = settings.find(MEMBERS).orElse(List.of());
    String id = settings.find(ID).orElse(context.node());
    Optional<VoterAddress> self = members.stream().filter(peer -> peer.id().equals(id)).findFirst();
    Optional<Role> explicitRole =
        context.clientOnly() ? Optional.of(Role.CLIENT) : settings.find(ROLE);
    Role role =
        explicitRole.orElse(
            self.isPresent() || settings.find(ID).isPresent() ? Role.VOTER : Role.CLIENT);
    if (role == Role.CLIENT) {
      // A node that has a log directory but is not a member is more likely a misspelt voter than a
      // client. Reject it, because the missing vote would go unnoticed until it is needed.
      if (explicitRole.isEmpty() && settings.find(directory).isPresent()) {
        throw new BackendException(
            notAMember(id, prefix, members)
                + ", but "
                + prefix
                + directory.name()
                + " is set, as for a voter. Add it to members, correct primacy.election.node or "
                + prefix
                + "id, or remove "
                + directory.name()
                + " for a client.");
      }
      return Optional.empty();
    }
    if (self.isEmpty()) {
      throw new BackendException(
          notAMember(id, prefix, members)
              + ", so it cannot be a voter. Add it to members, correct "
              + prefix
              + "id, or set "
              + prefix
              + "role = client.");
    }
    if (members.size() == 2 && !settings.get(ALLOW_TWO_VOTERS)) {
      throw new BackendException(
          prefix
              + "members names two voters. Both are needed for a majority, so the loss of either"
              + " stops everything. Add a witness (./primacy witness) as the third member, or set "
              + prefix
              + "allow-two-voters = true to accept that.");
    }
    if (settings.find(directory).isEmpty()) {
      throw new BackendException(
          "The voter "
              + id
              + " needs a directory for its log. Set "
              + prefix
              + directory.name()
              + " to one that survives a restart of the process and of the machine.");
    }
    return self;
  }

  private static String notAMember(String id, String prefix, List<VoterAddress> members) {
    return "The node " + id + " is not in " + prefix + "members = " + members;
  }

  /** Declares a setting for a duration between 100 ms and 5 minutes. */
  public static Setting<Duration> timeout(String name, String meaning) {
    return Setting.duration(name, meaning)
        .checked(timeout -> {
          if (timeout.toMillis() < 100 || timeout.compareTo(Duration.ofMinutes(5)) > 0) {
            throw new IllegalArgumentException("write 100ms to 5m");
          }
        });
  }

  /** Clamps a duration to a range. */
  public static Duration within(Duration value, Duration least, Duration most) {
    if (value.compareTo(least) < 0) {
      return least;
    }
    return value.compareTo(most) > 0 ? most : value;
  }

  private static List<VoterAddress> parseMembers(String raw) {
    List<VoterAddress> peers =
        Arrays.stream(ServerList.requireCommas(raw).split(","))
            .map(String::strip)
            .filter(part -> !part.isEmpty())
            .map(VoterAddress::parse)
            .toList();
    long ids = peers.stream().map(VoterAddress::id).distinct().count();
    long addresses = peers.stream().map(VoterAddress::where).distinct().count();
    if (peers.isEmpty() || ids != peers.size() || addresses != peers.size()) {
      throw new IllegalArgumentException(MEMBERS_FORM);
    }
    return peers;
  }
}
