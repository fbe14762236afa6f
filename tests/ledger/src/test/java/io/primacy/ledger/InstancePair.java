package io.primacy.ledger;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;

/** Two instances of the example application. */
final class InstancePair implements AutoCloseable {

  static final Duration LEASE = Duration.ofSeconds(Long.getLong("ledger.lease", 5));

  private final List<Instance> instances = new CopyOnWriteArrayList<>();
  private final Queue<Instance> held = new ArrayDeque<>();
  private final Path directory;
  private final Launcher launcher;
  private final List<String> arguments;
  private int launched;

  InstancePair(String databaseUrl, String brokerUrl, String cron) throws IOException {
    directory = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "ledger-");
    Timeline.note("The instances' logs are in " + directory);
    launcher = new Launcher(directory);
    arguments =
        List.of(
            "--spring.datasource.url=" + databaseUrl,
            "--spring.artemis.broker-url=" + brokerUrl,
            "--payments.cron=" + cron,
            "--primacy.election.timing.lease=" + LEASE.toSeconds() + "s");
  }

  /** Launches the processes for this many starts at once, and holds them. */
  void prepare(int starts) throws IOException {
    while (held.size() < starts) {
      held.add(
          new Instance(
              "instance-" + ++launched, launcher.command().arguments(arguments), directory));
    }
    held.forEach(Instance::awaitHeld);
  }

  /** Starts instances until there are two. */
  void replenish() throws IOException {
    prepare(2 - instances.size());
    while (instances.size() < 2) {
      held.element().start();
      instances.add(held.remove());
    }
  }

  void stop(Instance instance, String signal) throws IOException, InterruptedException {
    instance.stop(signal);
    instances.remove(instance);
  }

  /**
   * The instances that get requests, in random order. One that is stopping gets them until it
   * exits.
   */
  List<Instance> shuffled(Random random) {
    List<Instance> shuffled = new ArrayList<>(instances());
    Collections.shuffle(shuffled, random);
    return shuffled;
  }

  List<Instance> instances() {
    return List.copyOf(instances);
  }

  Instance otherThan(Instance one) {
    return instances.get(1 - instances.indexOf(one));
  }

  Instance awaitLeader() {
    return Timeline.waitFor("an instance leads")
        .until(this::leader, Optional::isPresent)
        .orElseThrow();
  }

  Optional<Instance> leader() throws IOException, InterruptedException {
    for (Instance instance : instances()) {
      if (instance.leads()) {
        return Optional.of(instance);
      }
    }
    return Optional.empty();
  }

  Launcher launcher() {
    return launcher;
  }

  @Override
  public void close() {
    instances.forEach(Instance::close);
    held.forEach(Instance::close);
  }
}
