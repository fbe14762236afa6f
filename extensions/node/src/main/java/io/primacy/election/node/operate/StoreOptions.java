package io.primacy.election.node.operate;

import io.primacy.election.Names;
import io.primacy.election.Providers;
import io.primacy.election.internal.text.Advice;
import io.primacy.election.node.backends.InstalledBackends;
import io.primacy.election.node.config.CommandConfig;
import io.primacy.election.node.config.NodeConfig;
import io.primacy.election.node.console.CommandException;
import java.io.Console;
import java.nio.file.Path;
import java.sql.SQLInvalidAuthorizationSpecException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that tell a command where the store is: a URL or a configuration file. */
public final class StoreOptions {

  private static final int MAX_CAUSES = 20; // Causes can form a cycle.

  /** Replaces {@code PRIMACY_} in the variables for the old store of a move. */
  private static final String OLD_STORE_PREFIX = "PRIMACY_FROM_";

  @Option(
      names = "--url",
      paramLabel = "URL",
      description = {
        "The store: a JDBC URL, zookeeper://HOST:PORT, kubernetes://NAMESPACE or raft://HOST:PORT."
            + " Default: PRIMACY_URL."
      })
  private @Nullable String url;

  @Option(
      names = "--user",
      paramLabel = "NAME",
      description =
          "The user for the URL. Default: PRIMACY_USER. The password comes from PRIMACY_PASSWORD"
              + " or a prompt.")
  private @Nullable String user;

  @Option(
      names = "--set",
      paramLabel = "SETTING=VALUE",
      description = "An additional store setting for the URL, for example schema=elections.")
  private Map<String, String> settings = new LinkedHashMap<>();

  @Option(
      names = {"-c", "--config"},
      paramLabel = "FILE",
      description = "A configuration file, instead of a URL. Default: PRIMACY_CONFIG.")
  private @Nullable Path config;

  @Option(
      names = {"-n", "--namespace"},
      paramLabel = "NAME",
      description = "The namespace. Default: the file's namespace, or the only one in the store.")
  private @Nullable String namespace;

  public StoreOptions() {}

  /** Creates the options for the command line {@code --config FILE}. */
  StoreOptions(Path config) {
    this.config = config;
  }

  /** Reads the file or the URL. An option takes precedence over both environment variables. */
  CommandConfig read(Map<String, String> environment) {
    boolean hasOption = url != null || config != null;
    Optional<String> address =
        hasOption ? Optional.ofNullable(url) : variable(environment, "PRIMACY_URL");
    Optional<Path> file =
        hasOption
            ? Optional.ofNullable(config)
            : variable(environment, "PRIMACY_CONFIG").map(Path::of);
    if (address.isPresent() && file.isPresent()) {
      throw CommandException.refused(
          hasOption
              ? "Write either --url or --config."
              : "Both PRIMACY_URL and PRIMACY_CONFIG are set. Unset one, or choose with --url or --config.");
    }
    if (file.isPresent() && (user != null || !settings.isEmpty())) {
      throw CommandException.refused(
          "--user and --set apply only to a URL. If you use a file, put these settings in"
              + " it.");
    }
    CommandConfig loaded =
        file.map(CommandConfig::read)
            .or(() -> address.map(given -> configFromUrl(given, environment, "Password: ")))
            .orElseThrow(StoreOptions::noStore);
    return inNamespace(loaded);
  }

  /**
   * Reads the node configuration for {@code exec}. PRIMACY_CONFIG takes precedence over
   * PRIMACY_URL, which may be meant for the program. Never prompts, because the supervisor and its
   * node both call this.
   */
  public NodeConfig readNode(String election, Map<String, String> environment) {
    Optional<Path> file =
        Optional.ofNullable(config)
            .or(() ->
                variable(environment, "PRIMACY_CONFIG").filter(_ -> url == null).map(Path::of));
    if (file.isEmpty()) {
      String address =
          Optional.ofNullable(url)
              .or(() -> variable(environment, "PRIMACY_URL"))
              .orElseThrow(StoreOptions::noStore);
      return inNamespace(
              CommandConfig.of(parse(address, environment).keys(), InstalledBackends.providers()))
          .asNodeOf(CommandException.requireValid("election", election));
    }
    if (url != null || user != null || namespace != null || !settings.isEmpty()) {
      throw CommandException.refused(
          "'exec' cannot combine a configuration file with --url, --user, --set or --namespace. Put these settings in the file.");
    }
    return NodeConfig.read(file.get());
  }

  /** Adds the given {@code --namespace} to the commands that a text suggests. */
  String addNamespaceToSuggestions(String text) {
    return namespace == null || !Names.isValid(namespace)
        ? text
        : Advice.forNamespace(namespace).complete(text);
  }

  private static CommandException noStore() {
    return CommandException.refused(
        "Name the store with --url URL or --config FILE, or set PRIMACY_URL or PRIMACY_CONFIG.");
  }

  private CommandConfig inNamespace(CommandConfig loaded) {
    return namespace == null
        ? loaded
        : loaded.inNamespace(CommandException.requireValid("namespace", namespace));
  }

  private static Optional<String> variable(Map<String, String> environment, String name) {
    return Optional.ofNullable(environment.get(name)).filter(value -> !value.isBlank());
  }

  /**
   * Returns the configuration of the old store that {@code move --from} names. It sees only the
   * {@code PRIMACY_FROM_} variables, so the new store's credentials are never sent to it.
   */
  static CommandConfig oldStore(
      String address,
      @Nullable String user,
      Map<String, String> settings,
      Map<String, String> environment) {
    StoreOptions old = new StoreOptions();
    old.user = user;
    old.settings = settings;
    Map<String, String> oldEnvironment = new TreeMap<>();
    environment.forEach((name, value) -> {
      if (name.startsWith(OLD_STORE_PREFIX)) {
        oldEnvironment.put("PRIMACY_" + name.substring(OLD_STORE_PREFIX.length()), value);
      }
    });
    return old.configFromUrl(address, oldEnvironment, "Password for the old store: ");
  }

  private StoreUrl parse(String address, Map<String, String> environment) {
    StoreUrl store = StoreUrl.parse(address.strip()).withUser(Optional.ofNullable(user));
    for (Map.Entry<String, String> setting : settings.entrySet()) {
      store = store.with(setting.getKey(), Optional.of(setting.getValue()));
    }
    return store.withEnvironment(environment);
  }

  private CommandConfig configFromUrl(
      String address, Map<String, String> environment, String prompt) {
    StoreUrl store = parse(address, environment);
    Providers providers = InstalledBackends.providers();
    Console terminal = terminal();
    if (terminal != null
        && store.lacksPassword()
        && (!store.isDatabase() || requiresPassword(CommandConfig.of(store.keys(), providers)))) {
      char[] typed = terminal.readPassword(prompt);
      store = store.withPassword(typed == null ? "" : new String(typed));
    }
    return CommandConfig.of(store.keys(), providers);
  }

  /**
   * Returns whether the database rejects a login without a password. Like psql, a command tries
   * that before it prompts, because many databases trust a certificate or the host.
   */
  static boolean requiresPassword(CommandConfig config) {
    try (StoreListing listing = new StoreListing(config)) {
      listing.listOnce().join();
      return false;
    } catch (CompletionException e) {
      return Stream.<Throwable>iterate(e, Objects::nonNull, Throwable::getCause)
          .limit(MAX_CAUSES)
          .anyMatch(SQLInvalidAuthorizationSpecException.class::isInstance);
    }
  }

  /** Returns the console if it is a terminal, or else null. */
  @SuppressWarnings("SystemConsoleNull") // Java 25 returns null again if there is no terminal.
  private static @Nullable Console terminal() {
    Console console = System.console();
    return console != null && console.isTerminal() ? console : null;
  }
}
