package io.primacy.election.node.operate;

import io.primacy.election.Actor;
import io.primacy.election.DamagedRecordException;
import io.primacy.election.ElectionView;
import io.primacy.election.NodeView;
import io.primacy.election.Timing;
import io.primacy.election.internal.stores.RecordKinds;
import io.primacy.election.node.console.CommandException;
import io.primacy.election.node.console.ExitCode;
import io.primacy.election.node.console.Json;
import io.primacy.election.node.console.StatusDocument;
import io.primacy.election.node.operate.CommandOptions.Confirmation;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Commands for failures that need a human decision. Both can cause a split brain if the operator is
 * wrong: {@code fence} about the machine being dead, and {@code repair} about the longest lease.
 */
public final class RecoveryCommands {

  private RecoveryCommands() {}

  /** Closes the session of a node that is known to be dead. */
  @Command(
      name = "fence",
      description = {
        "Close the session of a dead node, so that another node takes over at once.",
        "If the node is alive, two nodes may lead for up to its lease. So first prove that the machine"
            + " is off, and write the proof into --reason."
      },
      mixinStandardHelpOptions = true)
  public static final class Fence implements Callable<Integer> {

    @Mixin private final CommandOptions options = new CommandOptions();
    @Mixin private final Confirmation confirmation = new Confirmation();

    @Parameters(paramLabel = "NODE", description = "The dead node.")
    private String node = "";

    @Override
    public Integer call() {
      try (NamespaceConnection operator = options.namespaces().openWithElectionsOrLocks()) {
        Clock clock = Clock.systemUTC();
        List<ElectionView> views = operator.views(operator.catalog().electionNames());
        String nodeName = operator.catalog().requireSeenNode(node, views);
        // Take the incarnation from the elections too, because after a forged write the recorded
        // leader may have no session in the store.
        long leaderIncarnation =
            views.stream()
                .flatMap(view -> view.leader().stream())
                .filter(leader -> leader.node().equals(nodeName))
                .mapToLong(ElectionView.Holder::incarnation)
                .max()
                .orElse(0);
        NodeView before = operator.session(nodeName);
        Actor actor = confirmation.actor(options);
        Duration lease = before.exists() ? before.lease() : operator.config().timing().lease();
        confirmation.confirm(
            options,
            "The session of "
                + nodeName
                + " is "
                + Texts.session(before, before.incarnation(), clock)
                + ". If its process runs, two nodes may "
                + (views.isEmpty() ? "hold the same lock" : "lead")
                + " for up to "
                + Texts.duration(lease)
                + ". Your proof that it does not run: "
                + actor.reason()
                + ".");
        NodeView after =
            operator.awaitChange(
                "close the session of " + nodeName,
                operator
                    .operations()
                    .fence(nodeName, Math.max(leaderIncarnation, before.incarnation()), actor));
        options.print(
            nodeName
                + (before.open() ? ": session closed." : ": the session was closed already.")
                + " Incarnation "
                + after.incarnation()
                + (views.isEmpty() ? " can no longer hold locks." : " can no longer lead."),
            Json.object()
                .put("node", nodeName)
                .put("was_open", before.open())
                .set("session", StatusDocument.session(after, clock)));
        return ExitCode.OK;
      }
    }
  }

  /** Replaces a record that cannot be read. */
  @Command(
      name = "repair",
      description = {
        "Replace a record that cannot be read.",
        "Such a record does not name the leader. So the command first waits until the record has not"
            + " changed for the longest lease. It saves the old content to a file. A readable record"
            + " is not changed."
      },
      mixinStandardHelpOptions = true)
  public static final class Repair implements Callable<Integer> {

    @Mixin private final CommandOptions options = new CommandOptions();
    @Mixin private final Confirmation confirmation = new Confirmation();

    @Parameters(arity = "0..1", paramLabel = "ELECTION", description = "The election.")
    private @Nullable String election;

    @Option(
        names = "--session",
        paramLabel = "NODE",
        description = "Repair this node's session record instead of an election.")
    private @Nullable String session;

    @Option(
        names = "--locks",
        paramLabel = "RECORD",
        description =
            "Repair this record of a set of locks instead of an election, for example coins.17.")
    private @Nullable String locks;

    @Option(
        names = "--lease",
        paramLabel = "LENGTH",
        description =
            "The longest lease of all nodes, for example 30s. Default: the lease of"
                + " the configuration. Required with a URL.")
    private @Nullable String lease;

    @Option(
        names = "--save",
        paramLabel = "FILE",
        description =
            "Where to save the old content. Default: a new file in the current directory.")
    private @Nullable Path file;

    @Override
    public Integer call() {
      if (Stream.of(election, session, locks).filter(Objects::nonNull).count() != 1) {
        throw options.usageError("Write either one ELECTION, --session NODE or --locks RECORD.");
      }
      Actor actor = confirmation.actor(options);
      try (NamespaceConnection operator =
          locks == null
              ? options.namespaces().openWithElectionsOrLocks()
              : options.openWithLocks()) {
        if (lease == null && operator.commandConfig().assumesDefaultTiming()) {
          throw options.usageError(
              "Without the configuration of a node, the lease is unknown, and a leader could outlast"
                  + " the wait. Write the longest lease of all nodes with --lease.");
        }
        Duration longest = longestLease(operator.config().timing());
        DamagedRecordException damaged =
            locks == null ? findDamaged(operator) : findDamagedLockRecord(operator, locks);
        Duration waitTime = operator.config().timing().patience(longest);
        confirmation.confirm(options, confirmationPrompt(damaged, waitTime));
        Path saved = save(damaged);
        options.printProgress(
            (isTruncated(damaged.stored())
                    ? "The first "
                        + damaged.stored().value().length
                        + " bytes of the old content are"
                    : "The old content is")
                + " saved in "
                + saved
                + ".");
        options.printProgress(
            "Waiting "
                + seconds(waitTime)
                + ", or longer if the record names a longer lease: "
                + (locks == null ? "a leader may still hold it" : "its locks may still be held")
                + " ...");
        operator.awaitRepair(
            operator
                .operations()
                .repair(damaged.key(), damaged.stored().version(), longest, actor));
        options.print(
            "The record " + damaged.key() + " is replaced. " + describeOutcome(waitTime),
            Json.object()
                .put("record", damaged.key().toString())
                .put("done", true)
                .put("what", "repair")
                .put("saved", saved.toString()));
        return ExitCode.OK;
      }
    }

    private String describeOutcome(Duration waitTime) {
      if (locks != null) {
        return "Its keys can be locked again.";
      }
      return session == null
          ? "A candidate leads within " + seconds(waitTime.multipliedBy(2)) + "."
          : session + " can open a new session.";
    }

    private DamagedRecordException findDamagedLockRecord(
        NamespaceConnection operator, String record) {
      Optional<String> set = LockSets.setNameOf(record);
      if (set.isEmpty()) {
        throw options.usageError(
            "--locks "
                + record
                + ": write the set, a dot and a number from 0 to 63, for example coins.17."
                + " 'primacy locks SET' names a record that cannot be read.");
      }
      List<Throwable> damage = new ArrayList<>();
      try {
        LockSets.read(operator, set.get());
      } catch (DamagedRecordException e) {
        damage.add(e);
        damage.addAll(List.of(e.getSuppressed()));
      }
      for (Throwable each : damage) {
        if (each instanceof DamagedRecordException damaged
            && damaged.key().equals(new RecordKey(RecordKinds.LOCKS, record))) {
          return damaged;
        }
      }
      throw new CommandException(
          ExitCode.NO, "The record locks/" + record + " is not damaged. Nothing was changed.");
    }

    private DamagedRecordException findDamaged(NamespaceConnection operator) {
      try {
        if (session == null) {
          // Accept any election that exists: each shard has one, which no configuration lists.
          String name = CommandException.requireValid("election", String.valueOf(election));
          ElectionView view = operator.current(name);
          throw notDamaged(
              "Election " + (view.exists() ? name : operator.catalog().requireElection(name)));
        }
        if (!operator.session(CommandException.requireValid("node", session)).exists()) {
          throw CommandException.refused(
              "Node '" + session + "' has no session in this namespace.");
        }
        throw notDamaged("The session of " + session);
      } catch (DamagedRecordException e) {
        return e;
      }
    }

    private static CommandException notDamaged(String subject) {
      return new CommandException(
          ExitCode.NO, subject + " has a record that can be read. Nothing was changed.");
    }

    private String confirmationPrompt(DamagedRecordException damaged, Duration waitTime) {
      String text = new String(damaged.stored().value(), StandardCharsets.UTF_8);
      // A record's first line states its format version. This release writes version 1.
      String newer =
          text.startsWith("primacy/") && !text.startsWith("primacy/1\n")
              ? " A newer version of Primacy wrote it: use the commands of that version if you can."
              : "";
      return Objects.requireNonNull(damaged.getMessage())
              .replace(" " + DamagedRecordException.remedy(damaged.key()), "")
          + newer
          + " It will be replaced after "
          + seconds(waitTime)
          + " without a change. "
          + (locks == null ? "Its directives are lost." : "Its locks are lost.")
          + (isTruncated(damaged.stored())
              ? " It is too large to be saved completely: if you need all of it, first copy it with"
                  + " the tools of the store."
              : "");
    }

    /* A store returns only the first MAX_BYTES + 1 bytes of an oversized record. */
    private static boolean isTruncated(StoredRecord stored) {
      return stored.value().length == StoredRecord.MAX_BYTES + 1;
    }

    private Duration longestLease(Timing timing) {
      if (lease == null) {
        return timing.lease();
      }
      Duration length = Seconds.parse(lease).orElse(Duration.ZERO);
      if (length.compareTo(timing.lease()) < 0 || length.compareTo(Timing.LONGEST_LEASE) > 0) {
        throw options.usageError(
            "--lease "
                + lease
                + ": write "
                + Seconds.FORM
                + ", from "
                + timing.lease().toMillis()
                + "ms (the lease of this configuration) to "
                + Timing.LONGEST_LEASE.toMinutes()
                + "m.");
      }
      return length;
    }

    private Path save(DamagedRecordException damaged) {
      StoredRecord stored = damaged.stored();
      String name = damaged.key().kind() + "-" + damaged.key().name();
      Path target = file != null ? file : Path.of(name + "-" + stored.version() + ".record");
      try {
        Files.write(
            target, stored.value(), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
      } catch (FileAlreadyExistsException _) {
        if (!hasContent(target, stored.value())) {
          throw cannotSave(target, "the file exists and has other content");
        }
      } catch (IOException e) {
        throw cannotSave(target, e.toString());
      }
      return target;
    }

    private static boolean hasContent(Path target, byte[] value) {
      try {
        return Files.size(target) == value.length
            && Arrays.equals(Files.readAllBytes(target), value);
      } catch (IOException e) {
        throw cannotSave(target, e.toString());
      }
    }

    private static CommandException cannotSave(Path target, String reason) {
      return new CommandException(
          ExitCode.CANNOT_WRITE,
          "The old content cannot be saved in "
              + target
              + ": "
              + reason
              + ". Nothing was changed. Choose another file with --save.");
    }

    private static String seconds(Duration length) {
      return String.format(Locale.ROOT, "%.1f s", length.toMillis() / 1000.0);
    }
  }
}
