package io.primacy.election.node.config;

import io.primacy.election.service.health.internal.CheckConfig;
import io.primacy.election.service.internal.config.HealthSections;
import io.primacy.election.service.internal.config.Section;
import io.primacy.election.spi.Setting;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The program that the leader runs: {@code primacy.exec}.
 *
 * @param command the program and its arguments; empty if the command line names them
 * @param stopCommand the command that asks the program to stop; empty for SIGTERM
 * @param stopMode how the program's processes are stopped
 * @param killBefore how long before the end of the lease the program is killed
 * @param ready when the program counts as started; if empty, immediately
 * @param alive the liveness check, which detects a program that hangs after it was ready
 * @param passSecrets whether the program inherits Primacy's passwords in its environment
 * @param secretVariables the variables that filled a secret of the store
 */
public record ExecConfig(
    List<String> command,
    List<String> stopCommand,
    StopMode stopMode,
    Duration killBefore,
    Optional<ReadyConfig> ready,
    Optional<CheckConfig> alive,
    boolean passSecrets,
    Set<String> secretVariables) {

  private static final Setting<StopMode> STOP_MODE =
      Setting.of(
              "stop-mode",
              "how the program's processes are stopped",
              StopMode.FORM,
              StopMode::parse)
          .optional();
  private static final Setting<Duration> KILL_BEFORE =
      Setting.duration("kill-before", "how long before the lease expires the program is killed")
          .optional();
  private static final Setting<Boolean> PASS_SECRETS =
      Setting.flag("pass-secrets", "whether the program inherits the passwords of Primacy")
          .withDefault(false);

  static ExecConfig read(Section primacy, Duration lease, HealthSections health) {
    Section section = primacy.section("exec", "for example { command = [java, -jar, node.jar] }");
    section.refuseUnknownKeys(
        List.of(
            "command",
            "stop-command",
            "ready",
            "alive",
            STOP_MODE.name(),
            KILL_BEFORE.name(),
            PASS_SECRETS.name()));
    ExecConfig defaults = ExecConfig.defaultsFor(lease);
    List<String> command = section.words("command");
    List<String> stopCommand = section.words("stop-command");
    StopMode stopMode = section.read(STOP_MODE).orElse(defaults.stopMode());
    Optional<ReadyConfig> ready =
        section.find("ready", "for example { port = 8080 }").flatMap(ReadyConfig::read);
    Optional<CheckConfig> alive =
        section
            .find("alive", "for example { type = http, url = \"http://127.0.0.1:8080/alive\" }")
            .flatMap(health::alive);
    Duration killBefore = section.read(KILL_BEFORE).orElse(defaults.killBefore());
    section.requireWithin(KILL_BEFORE, killBefore, Duration.ofMillis(10), lease.dividedBy(2));
    boolean passSecrets = section.read(PASS_SECRETS).orElse(defaults.passSecrets());
    return new ExecConfig(
        command, stopCommand, stopMode, killBefore, ready, alive, passSecrets, Set.of());
  }

  private static final String URL = "PRIMACY_URL";

  /**
   * The environment variables that the documentation uses for Primacy's passwords. A program that
   * knows one could change the leader.
   */
  private static final Set<String> SECRETS =
      Set.of(
          "PRIMACY_PASSWORD",
          "PRIMACY_DATABASE_PASSWORD",
          "PRIMACY_KEYSTORE_PASSWORD",
          "PRIMACY_ZOOKEEPER_AUTH");

  public ExecConfig {
    command = List.copyOf(command);
    stopCommand = List.copyOf(stopCommand);
    secretVariables = Set.copyOf(secretVariables);
  }

  /** Returns the default settings for a lease, without a program. */
  public static ExecConfig defaultsFor(Duration lease) {
    return new ExecConfig(
        List.of(),
        List.of(),
        StopMode.TOGETHER,
        lease.dividedBy(4),
        Optional.empty(),
        Optional.empty(),
        /* passSecrets= */ false,
        Set.of());
  }

  /**
   * Removes Primacy's passwords from a program's environment.
   *
   * @return the sorted names of the variables that were removed, or lost their password
   */
  public List<String> withholdSecrets(Map<String, String> environment) {
    if (passSecrets) {
      return List.of();
    }
    Set<String> withheld = new TreeSet<>(environment.keySet());
    withheld.removeIf(name -> !isSecret(name));
    // The rest of the URL stays, because the program may run Primacy's commands with it.
    String url = environment.getOrDefault(URL, "");
    String withoutPasswords = UrlPasswords.remove(url);
    withheld.forEach(environment::remove);
    if (!withoutPasswords.equals(url)) {
      environment.put(URL, withoutPasswords);
      withheld.add(URL);
    }
    return List.copyOf(withheld);
  }

  private boolean isSecret(String variable) {
    // The same names with FROM_ hold the passwords for the old store in 'primacy move'.
    return secretVariables.contains(variable)
        || SECRETS.contains(variable.replaceFirst("^PRIMACY_FROM_", "PRIMACY_"));
  }

  /** Returns a copy with the given stop mode. */
  public ExecConfig withStopMode(StopMode other) {
    return new ExecConfig(
        command, stopCommand, other, killBefore, ready, alive, passSecrets, secretVariables);
  }

  /** Returns a copy with the given program and arguments. */
  public ExecConfig withCommand(List<String> other) {
    return new ExecConfig(
        other, stopCommand, stopMode, killBefore, ready, alive, passSecrets, secretVariables);
  }

  /** Returns a copy that also withholds the variables that {@link SecretVariables} has found. */
  public ExecConfig withSecretVariables(Set<String> other) {
    return new ExecConfig(
        command, stopCommand, stopMode, killBefore, ready, alive, passSecrets, other);
  }
}
