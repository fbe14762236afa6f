package io.primacy.election.node.operate;

import static java.util.Objects.requireNonNull;

import io.primacy.election.Actor;
import io.primacy.election.internal.text.Advice;
import io.primacy.election.node.config.CommandConfig;
import io.primacy.election.node.console.CommandException;
import io.primacy.election.node.console.Json;
import io.primacy.election.node.console.Output;
import io.primacy.election.node.console.ShortLines;
import io.primacy.election.node.console.Table;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import tools.jackson.databind.node.ObjectNode;

/**
 * The options that all operator commands share. Also opens the store that they name, and prints a
 * command's output as text or JSON.
 */
public final class CommandOptions {

  private static final String LOG_LEVEL_PROPERTY = "primacy.log";

  /** The commands that always consider all namespaces; see {@link #namespaces(CommandConfig)}. */
  private static final Set<String> ALL_NAMESPACE_COMMANDS = Set.of("status", "locks", "move");

  private static final int DEFAULT_WAIT_SECONDS = 10;
  private static final int MAX_WAIT_SECONDS = 3600;

  @Mixin private final StoreOptions store;

  @Option(
      names = "--wait",
      paramLabel = "SECONDS",
      converter = Seconds.class,
      defaultValue = "" + DEFAULT_WAIT_SECONDS,
      description = "How long to wait for the store. Default: ${DEFAULT-VALUE}.")
  private int wait = DEFAULT_WAIT_SECONDS;

  @Mixin private final Output output = new Output();

  @Spec(Spec.Target.MIXEE)
  private @Nullable CommandSpec spec;

  private @Nullable PrintWriter out;

  /** Adds {@code --namespace} to the commands that the output suggests to the operator. */
  private volatile Advice advice = Advice.UNCHANGED;

  CommandOptions() {
    this.store = new StoreOptions();
  }

  /** Creates the options for the command line {@code --config FILE}. */
  CommandOptions(Path config, PrintWriter out) {
    this.store = new StoreOptions(config);
    this.out = out;
  }

  /**
   * Validates the options, limits the log to errors, and loads the store's configuration from the
   * command line or the environment.
   */
  CommandConfig loadConfig() {
    if (wait < 1 || wait > MAX_WAIT_SECONDS) {
      throw usageError("--wait " + wait + ": write 1 to " + MAX_WAIT_SECONDS + " seconds.");
    }
    logErrorsOnly();
    return store.read(System.getenv());
  }

  /** Returns the namespaces that the command may refer to. */
  Namespaces namespaces() {
    return namespaces(loadConfig());
  }

  /**
   * Finds the store's namespaces. If the operator has not chosen one, and the store holds just one
   * application plus jobs under {@code primacy exec}, narrows them to the namespace that the
   * command's arguments refer to; see {@link CronNamespace}.
   */
  Namespaces namespaces(CommandConfig config) {
    Namespaces all = Namespaces.find(config, Duration.ofSeconds(wait));
    if (config.hasNamespace() || spec == null || ALL_NAMESPACE_COMMANDS.contains(spec.name())) {
      return all;
    }
    List<String> names =
        spec.positionalParameters().stream().flatMap(each -> each.stringValues().stream()).toList();
    Optional<String> chosen = all.contents().flatMap(found -> CronNamespace.choose(found, names));
    chosen.ifPresent(name -> setNamespaceForSuggestions(name, all));
    return chosen
        .map(name -> new Namespaces(config.inNamespace(name), all.timeout(), all.contents()))
        .orElse(all);
  }

  /**
   * Adds this namespace to the commands that later output suggests, if the store has several
   * namespaces. Without it, a suggested command might choose another one.
   */
  void setNamespaceForSuggestions(String namespace, Namespaces all) {
    if (all.contents().filter(StoreContents::hasSeveralNamespaces).isPresent()) {
      advice = Advice.forNamespace(namespace);
    }
  }

  /**
   * Adds the namespace to the commands that a text suggests, so that they can be run as printed.
   */
  private String addNamespaceToSuggestions(String text) {
    return advice.complete(store.addNamespaceToSuggestions(text));
  }

  /** Like {@link #addNamespaceToSuggestions(String)}, but for the error of any command. */
  public static Output.Failure addNamespaceToSuggestions(
      Output.Failure failure, CommandLine command) {
    for (Object mixin : command.getMixins().values()) {
      if (mixin instanceof CommandOptions options) {
        return new Output.Failure(
            failure.exitCode(),
            failure.messages().stream()
                .map(text -> options.addNamespaceToSuggestions(text))
                .toList());
      }
    }
    return failure;
  }

  /** Opens the namespace that contains locks. If several do, the operator must have chosen one. */
  NamespaceConnection openWithLocks() {
    Namespaces all = namespaces();
    NamespaceConnection operator = all.openWithLocks();
    setNamespaceForSuggestions(operator.config().namespace(), all);
    return operator;
  }

  /** Connects to the elections of one namespace, without joining them. */
  NamespaceConnection open() {
    return namespaces().openWithElections();
  }

  /**
   * Like {@link #namespaces}, but if the store does not answer, the error message lists its
   * unavailable voters.
   */
  Namespaces namespacesForDiagnosis() {
    CommandConfig config = loadConfig();
    try {
      return namespaces(config);
    } catch (CommandException e) {
      throw VoterReport.withLostVoters(e, () -> VoterReport.probe(config.store()));
    }
  }

  /** Like {@link #open}, for a store that may refuse to list its namespaces and elections. */
  NamespaceConnection openForRecovery() {
    return Namespaces.openForRecovery(loadConfig(), Duration.ofSeconds(wait));
  }

  /**
   * Limits the log to errors, because a command reports the store's responses itself. Has no effect
   * after the first log message.
   */
  public static void logErrorsOnly() {
    if (System.getProperty(LOG_LEVEL_PROPERTY) == null) {
      System.setProperty(LOG_LEVEL_PROPERTY, "ERROR");
    }
  }

  boolean json() {
    return output.json();
  }

  Ansi ansi() {
    return Ansi.AUTO;
  }

  /** Returns an exception for an invalid command line. */
  ParameterException usageError(String message) {
    return new ParameterException(requireNonNull(spec).commandLine(), message);
  }

  PrintWriter out() {
    return out != null ? out : requireNonNull(spec).commandLine().getOut();
  }

  /** Prints a result as text, or as JSON if the command line asks for it. */
  void print(String text, ObjectNode object) {
    print(() -> text, () -> object);
  }

  /**
   * Like {@link #print(String, ObjectNode)}, but builds only the format that is printed, because
   * loading the JSON classes slows a command down.
   */
  void print(Supplier<String> text, Supplier<ObjectNode> object) {
    PrintWriter out = out();
    out.println(
        output.json()
            ? Json.toLine(Json.mapStrings(object.get(), this::addNamespaceToSuggestions))
            : addNamespaceToSuggestions(text.get()));
    out.flush();
  }

  /**
   * Returns whether output could not be written. System.out swallows errors, so the writer that
   * wraps it does not see them.
   */
  boolean hasLostOutput() {
    return out().checkError() || System.out.checkError();
  }

  /**
   * Prints a warning to standard error, so that it is visible even if a script reads the output.
   */
  void warn(String message) {
    PrintWriter err =
        spec == null
            ? new PrintWriter(System.err, /* autoFlush= */ false, Charset.defaultCharset())
            : spec.commandLine().getErr();
    err.println(Table.wrapped("Warning: " + addNamespaceToSuggestions(message), 2));
    err.flush();
  }

  /** Prints a progress message, unless {@code --json} is set. */
  void printProgress(String text) {
    if (!output.json()) {
      out().println(addNamespaceToSuggestions(text));
      out().flush();
    }
  }

  /** The options of commands that change something: who changes it, why, and a confirmation. */
  static final class Confirmation {

    @Option(
        names = "--reason",
        required = true,
        paramLabel = "TEXT",
        description = "The reason. It is stored, and shown by other commands.")
    private String reason = "";

    @Option(
        names = "--by",
        paramLabel = "NAME",
        description = "Your name. Default: user and machine.")
    private @Nullable String by;

    @Option(names = "--yes", description = "Do not ask for a confirmation.")
    private boolean yes;

    /** Returns the operator's name and reason, after validating them. */
    Actor actor(CommandOptions options) {
      return actor(options, by, reason);
    }

    static Actor actor(CommandOptions options, @Nullable String by, String reason) {
      try {
        return new Actor(by == null ? userAndMachine() : by, reason);
      } catch (IllegalArgumentException e) {
        throw options.usageError(String.valueOf(e.getMessage()));
      }
    }

    /** Asks for confirmation, and aborts the command without it. */
    void confirm(CommandOptions options, String whatWillHappen) {
      if (!yes) {
        ask(options, whatWillHappen);
      }
    }

    static void ask(CommandOptions options, String whatWillHappen) {
      if (options.json()) {
        throw CommandException.refused(whatWillHappen + " To confirm, add --yes.");
      }
      options.out().print(options.addNamespaceToSuggestions(whatWillHappen) + " Continue? [y/N] ");
      options.out().flush();
      try {
        String answer = new ShortLines(System.in).next();
        if (answer == null) {
          throw CommandException.refused(
              "The command needs a confirmation: add --yes. Nothing was changed.");
        }
        if (!answer.strip().toLowerCase(Locale.ROOT).startsWith("y")) {
          throw CommandException.refused("Nothing was changed.");
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    private static String userAndMachine() {
      String user = System.getProperty("user.name", "unknown");
      String host;
      try {
        host = InetAddress.getLocalHost().getHostName();
      } catch (UnknownHostException _) {
        host = "localhost";
      }
      String full = user + "@" + host;
      return full.length() <= Actor.LONGEST_NAME ? full : full.substring(0, Actor.LONGEST_NAME);
    }
  }
}
