package io.primacy.election.kubernetes.internal.config;

import io.primacy.election.internal.stores.Subprocess;
import io.primacy.election.internal.text.Excerpt;
import io.primacy.election.kubernetes.internal.Json;
import io.primacy.election.kubernetes.internal.KubernetesThreads;
import io.primacy.election.kubernetes.internal.SharedRun;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A kubeconfig exec plugin: a program that prints a token or a certificate, as many managed
 * clusters require. It runs again when the credentials expire or are rejected.
 */
public final class ExecPlugin implements Credentials {

  static final Duration TIMEOUT = Duration.ofSeconds(30);

  private static final int MAX_OUTPUT = 1024 * 1024;

  /*
   * Backoff, so that a program that fails immediately is not started for every request.
   */
  private static final long RETRY_DELAY_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * How the program is run.
   *
   * @param entry the {@code exec} entry of the kubeconfig's user
   * @param directory the kubeconfig's directory
   * @param cluster what {@code provideClusterInfo} tells the program
   */
  public record Program(JsonNode entry, Path directory, JsonNode cluster, Duration timeout) {}

  private record Login(String token, String certificate, String key, Instant expiry) {

    boolean isValid() {
      return Instant.now().isBefore(expiry);
    }
  }

  private record LoginOf(Program program, Login login) {}

  private record Failure(IOException cause, long failedAtNanos) {}

  /*
   * A CLI command opens several stores, one after the other. They share the process's last login,
   * because the program can take seconds or ask for a one-time code.
   */
  private static final AtomicReference<@Nullable LoginOf> SHARED_LOGIN = new AtomicReference<>();

  private final Program program;
  private final SharedRun<Login> refresh = new SharedRun<>(this::refresh);
  private volatile @Nullable Login login;
  private volatile @Nullable Failure failure;
  private volatile @Nullable Process running;
  private volatile boolean closed;

  public ExecPlugin(Program program) {
    this.program = program;
  }

  @Override
  public Optional<String> token() throws IOException {
    return Optional.of(validLogin().token).filter(token -> !token.isEmpty());
  }

  @Override
  public KubernetesTls tls(KubernetesTls configured) throws IOException {
    // The expiry is not checked here, because the same request has just called token().
    Login last = login;
    Login present = last == null ? validLogin() : last;
    return present.certificate.isEmpty()
        ? configured
        : new KubernetesTls(configured.authorities(), present.certificate, present.key);
  }

  @Override
  public void onRejected() {
    Login last = login;
    SHARED_LOGIN.updateAndGet(
        latest -> latest != null && latest.login.equals(last) ? null : latest);
    login = null;
  }

  @Override
  public Optional<String> describePendingLogin() {
    return running == null
        ? Optional.empty()
        : Optional.of(
            errorMessage("is still running. Check that 'kubectl get leases' needs no input."));
  }

  @Override
  public boolean isSameAs(Credentials other) {
    return other instanceof ExecPlugin plugin && plugin.program.equals(program);
  }

  @Override
  public void close() {
    closed = true;
    Process process = running;
    if (process != null) {
      kill(process);
    }
  }

  private Login validLogin() throws IOException {
    Login last = login;
    return last != null && last.isValid() ? last : refresh.get();
  }

  private Login refresh() throws IOException {
    LoginOf latest = SHARED_LOGIN.get();
    if (latest != null && latest.program.equals(program) && latest.login.isValid()) {
      login = latest.login;
      return latest.login;
    }
    Failure last = failure;
    if (last != null && System.nanoTime() - last.failedAtNanos < RETRY_DELAY_NANOS) {
      throw last.cause;
    }
    try {
      Login next = parseLogin(run());
      SHARED_LOGIN.set(new LoginOf(program, next));
      login = next;
      return next;
    } catch (IOException e) {
      failure = new Failure(e, System.nanoTime());
      throw e;
    }
  }

  private Login parseLogin(byte[] printed) throws IOException {
    JsonNode status;
    try {
      status = KubeYaml.parse(printed).path("status");
    } catch (IOException _) {
      throw new IOException(errorMessage("printed no ExecCredential. Check its arguments."));
    }
    String token = status.path("token").asString("");
    String certificate = status.path("clientCertificateData").asString("");
    String key = status.path("clientKeyData").asString("");
    if (certificate.isEmpty() || key.isEmpty()) {
      certificate = "";
      if (token.isEmpty()) {
        throw new IOException(
            errorMessage(
                "printed no token, and no certificate with its key. Check its arguments."));
      }
    }
    Instant expiry;
    try {
      expiry = Instant.parse(status.path("expirationTimestamp").asString(""));
    } catch (DateTimeParseException _) {
      expiry = Instant.MAX; // Valid until Kubernetes rejects them.
    }
    return new Login(token, certificate, key, expiry);
  }

  private byte[] run() throws IOException {
    long deadline = System.nanoTime() + program.timeout.toNanos();
    Process process = start();
    running = process;
    try {
      if (closed) {
        throw new IOException(errorMessage("was stopped."));
      }
      process.getOutputStream().close();
      // A read from a pipe cannot time out, so do it on another thread.
      FutureTask<byte[]> output = new FutureTask<>(() -> output(process));
      KubernetesThreads.SHARED.execute(output);
      byte[] printed = output.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
      if (printed.length > MAX_OUTPUT) {
        throw new IOException(errorMessage("printed more than 1 MiB. Check its arguments."));
      }
      if (!process.waitFor(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)) {
        throw new TimeoutException();
      }
      if (process.exitValue() != 0) {
        throw new IOException(
            errorMessage("failed with exit code " + process.exitValue() + ". Log in again."));
      }
      return printed;
    } catch (TimeoutException _) {
      throw new IOException(
          errorMessage(
              "did not finish in "
                  + program.timeout.toSeconds()
                  + " s and was killed. Log in with 'kubectl get leases' first."));
    } catch (ExecutionException _) {
      throw new IOException(errorMessage("was stopped."));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new IOException(errorMessage("was stopped."));
    } finally {
      running = null;
      kill(process);
    }
  }

  private static byte[] output(Process process) throws IOException {
    try (InputStream output = process.getInputStream()) {
      return output.readNBytes(MAX_OUTPUT + 1);
    }
  }

  /*
   * Kills the children too, because the program is often a shell script that waits for the real
   * one.
   */
  private static void kill(Process process) {
    if (process.isAlive()) {
      List<ProcessHandle> children = process.descendants().toList();
      process.toHandle().destroyForcibly();
      children.forEach(ProcessHandle::destroyForcibly);
    }
  }

  @SuppressWarnings("SystemConsoleNull") // Since Java 25, it is null without a terminal again.
  private Process start() throws IOException {
    JsonNode entry = program.entry;
    boolean isInteractive =
        entry.path("interactiveMode").asString("").equals("Always") && System.console() != null;
    ObjectNode request = Json.MAPPER.createObjectNode();
    request.put("apiVersion", entry.path("apiVersion").asString("")).put("kind", "ExecCredential");
    ObjectNode spec = request.putObject("spec").put("interactive", isInteractive);
    if (entry.path("provideClusterInfo").asString("").matches("(?i)true|yes|y|on")) {
      spec.set("cluster", program.cluster);
    }
    try {
      List<String> command = new ArrayList<>(List.of(command()));
      entry.path("args").forEach(argument -> command.add(argument.asString("")));
      // The program's error output is meant for the user at the terminal.
      ProcessBuilder builder = new ProcessBuilder(command).redirectError(Redirect.INHERIT);
      builder.redirectInput(isInteractive ? Redirect.INHERIT : Redirect.PIPE);
      for (JsonNode each : entry.path("env")) {
        builder.environment().put(each.path("name").asString(""), each.path("value").asString(""));
      }
      builder.environment().put("KUBERNETES_EXEC_INFO", request.toString());
      return Subprocess.start(builder);
    } catch (IllegalArgumentException _) {
      // The exception's message can contain a secret, so it is dropped.
      throw new IOException(errorMessage("has an invalid command or env. Correct the kubeconfig."));
    } catch (IOException e) {
      String hint = entry.path("installHint").asString("").replaceAll("[\\s\\p{C}]+", " ").strip();
      String remedy =
          hint.isEmpty() ? " Install it." : " Install it: " + hint.replaceFirst("\\.?$", ".");
      throw new IOException(errorMessage("cannot be started (" + e.getMessage() + ")." + remedy));
    }
  }

  /* A command with a directory is relative to the kubeconfig, and a bare name is on the PATH. */
  private String command() {
    String command = program.entry.path("command").asString("");
    Path path = Path.of(command);
    return path.getParent() == null ? command : program.directory.resolve(path).toString();
  }

  private String errorMessage(String detail) {
    String command = program.entry.path("command").asString("");
    return "the login program '" + Excerpt.of(command) + "' " + detail;
  }
}
