package io.primacy.lab.cluster;

import io.primacy.election.node.backends.InstalledBackends;
import io.primacy.election.node.console.CommandException;
import io.primacy.election.node.console.ExitCode;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Starts each process in a container, on a private network that has no route to other networks.
 * Files have the same paths inside and outside of the containers.
 */
final class ContainerLauncher implements ProcessLauncher {

  private static final String IMAGE_VARIABLE = "PRIMACY_JAVA_IMAGE";
  private static final String OWN_IMAGE = "primacy-local/java";
  private static final int FIRST_ADDRESS = 10;
  private static final int NETWORK_ATTEMPTS = 20;
  private static final int COMMAND_SECONDS = 60;

  private final Path directory;
  private final String image;
  private final String label;
  private final String subnet;
  private final Map<String, String> addresses = new HashMap<>(); // Guarded by this.
  private int started; // Guarded by this.

  private ContainerLauncher(Path directory, String image, String label, String subnet) {
    this.directory = directory;
    this.image = image;
    this.label = label;
    this.subnet = subnet;
  }

  /**
   * Creates the network.
   *
   * @param directory shared with all containers
   * @throws CommandException if there is no container engine or no image
   */
  static ContainerLauncher open(Path directory) {
    docker("version", "--format", "{{.Server.Version}}");
    String named = System.getenv(IMAGE_VARIABLE);
    String image = named == null || named.isBlank() ? OWN_IMAGE : named;
    if (tryDocker("image", "inspect", image).isEmpty()) {
      throw new CommandException(
          ExitCode.UNAVAILABLE,
          "Image "
              + image
              + " does not exist here. Build it with tests/system/containers/build-images, or pull an image with"
              + " Java 25 on its PATH and set "
              + IMAGE_VARIABLE
              + " to its name.");
    }
    String label = "primacy-" + Long.toString(System.nanoTime(), Character.MAX_RADIX);
    for (int attempt = 0; attempt < NETWORK_ATTEMPTS; attempt++) {
      ThreadLocalRandom random = ThreadLocalRandom.current();
      String subnet = "10." + random.nextInt(128, 256) + "." + random.nextInt(256) + ".";
      if (tryDocker("network", "create", "--internal", "--subnet", subnet + "0/24", label)
          .isPresent()) {
        return new ContainerLauncher(directory, image, label, subnet);
      }
    }
    throw new CommandException(
        ExitCode.UNAVAILABLE,
        "Cannot create a container network: "
            + NETWORK_ATTEMPTS
            + " subnets between 10.128.0.0 and 10.255.255.0 were refused. Run 'docker network"
            + " create' to see the reason.");
  }

  @Override
  public synchronized String address(String process) {
    return addresses.computeIfAbsent(process, other -> subnet + (FIRST_ADDRESS + addresses.size()));
  }

  @Override
  public LaunchedProcess start(
      String name,
      List<String> arguments,
      Map<String, String> environment,
      Path log,
      Consumer<String> output)
      throws IOException {
    String container = newContainerName(name);
    String address = address(name);
    List<String> command =
        new ArrayList<>(List.of("docker", "run", "--rm", "--interactive", "--name", container));
    command.addAll(List.of("--label", label, "--network", label, "--ip", address));
    command.addAll(List.of("--user", owner()));
    environment.forEach((key, value) -> command.addAll(List.of("--env", key + "=" + value)));
    command.addAll(List.of("--volume", directory + ":" + directory));
    programDirectories()
        .forEach(path -> command.addAll(List.of("--volume", path + ":" + path + ":ro")));
    command.addAll(List.of(image, "java"));
    command.addAll(arguments);
    Process client = ProcessLauncher.start(command, Map.of(), log);
    return new ContainerProcess(client, output, container, label, address);
  }

  @Override
  public void close() {
    // Includes a container that was being created when the processes were killed.
    tryDocker("ps", "--all", "--quiet", "--filter", "label=" + label).stream()
        .flatMap(String::lines)
        .forEach(id -> tryDocker("rm", "--force", id));
    tryDocker("network", "rm", label);
  }

  /* Each run gets a new name, because the engine removes an exited container only after a delay. */
  private synchronized String newContainerName(String process) {
    started++;
    return label + "-" + process + "-" + started;
  }

  /* Files that the processes write must be deletable by the user of this program. */
  private String owner() throws IOException {
    return Files.getAttribute(directory, "unix:uid")
        + ":"
        + Files.getAttribute(directory, "unix:gid");
  }

  private static Set<Path> programDirectories() {
    Stream<Path> classPath =
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator)).map(Path::of);
    return Stream.concat(classPath, InstalledBackends.directories().stream())
        .map(Path::toAbsolutePath)
        .filter(Files::exists)
        .map(path -> Files.isDirectory(path) ? path : path.getParent())
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  /** Runs a command of the container engine. Returns its output, or nothing if it failed. */
  private static Optional<String> tryDocker(String... arguments) {
    try {
      return Optional.of(docker(arguments));
    } catch (CommandException _) {
      return Optional.empty();
    }
  }

  /** Runs a command of the container engine and returns its output. */
  private static String docker(String... arguments) {
    List<String> command = new ArrayList<>(List.of("docker"));
    command.addAll(List.of(arguments));
    String text = String.join(" ", command);
    try {
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      process.getOutputStream().close();
      // The output fits into the pipe, so the process can end before the output is read.
      if (!process.waitFor(COMMAND_SECONDS, TimeUnit.SECONDS)) {
        process.destroyForcibly();
        throw unavailable(text, "no result after " + COMMAND_SECONDS + " s");
      }
      String output =
          new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
      if (process.exitValue() != 0) {
        throw unavailable(text, output);
      }
      return output;
    } catch (IOException e) {
      throw unavailable(text, String.valueOf(e.getMessage()));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw unavailable(text, "interrupted");
    }
  }

  private static CommandException unavailable(String command, String reason) {
    return new CommandException(
        ExitCode.UNAVAILABLE,
        "A container engine is required, but '" + command + "' failed: " + reason);
  }

  /** A process in a container, represented by the {@code docker run} client. */
  private static final class ContainerProcess extends LaunchedProcess {

    private final String container;
    private final String network;
    private final String address;

    ContainerProcess(
        Process client, Consumer<String> output, String container, String network, String address) {
      super(client, output);
      this.container = container;
      this.network = network;
      this.address = address;
    }

    @Override
    void terminate() {
      docker("kill", "--signal", "TERM", container);
    }

    @Override
    void kill() {
      if (isAlive() && tryDocker("kill", container).isEmpty()) {
        super.kill();
      }
    }

    @Override
    String suspendCommand() {
      return "docker pause " + container + " >/dev/null";
    }

    @Override
    String resumeCommand() {
      return "docker unpause " + container + " >/dev/null";
    }

    @Override
    void disconnect() {
      docker("network", "disconnect", network, container);
    }

    @Override
    void reconnect() {
      docker("network", "connect", "--ip", address, network, container);
    }
  }
}
