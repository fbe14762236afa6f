package io.primacy.voters;

import static io.primacy.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Takes voters through the life of a StatefulSet, in which names appear late and addresses change.
 * Each voter has a hosts file in place of a name server. The tests of each store inherit them.
 */
public abstract class ChangingAddresses {

  private static final List<String> VOTERS = List.of("n1", "n2", "w");

  @TempDir
  @SuppressWarnings("NullAway.Init") // JUnit sets it before each test.
  protected Path directory;

  private final Map<String, String> addresses = new HashMap<>();
  private int lastAddress = 1; // Libraries fall back to 127.0.0.1, so no voter gets that.

  /**
   * Starts the three voters.
   *
   * @param host of each voter, where ID stands for its name
   * @param options for Java, also with ID
   */
  protected abstract VoterProcesses start(String host, List<String> options) throws IOException;

  @Test
  public void votersElectALeaderIfNoNameResolvesAtFirst() throws Exception {
    try (VoterProcesses voters = start()) {
      VOTERS.forEach(voter -> awaitRunning(voters, voter));

      giveNewAddresses(VOTERS);

      voters.awaitLeader();
    }
  }

  @Test
  @Tag("soak")
  public void votersElectALeaderIfEachResolvesOnlyItsOwnNameAtFirst() throws Exception {
    giveNewAddresses(VOTERS);
    for (String voter : VOTERS) {
      publish(voter, List.of(voter));
    }
    try (VoterProcesses voters = start()) {
      VOTERS.forEach(voter -> awaitRunning(voters, voter));

      for (String voter : VOTERS) {
        publish(voter, VOTERS);
      }

      voters.awaitLeader();
    }
  }

  @Test
  @Tag("soak")
  public void theClusterSurvivesARollingRestartAtNewAddresses() throws Exception {
    giveNewAddresses(VOTERS);
    try (VoterProcesses voters = start()) {
      voters.awaitLeader();
      for (String voter : VOTERS) {
        voters.kill(voter);
        giveNewAddresses(List.of(voter));
        voters.start(voter);

        voters.awaitLeader();
      }
    }
  }

  @Test
  @Tag("soak")
  public void votersElectALeaderAfterAllRestartWithOutdatedAddresses() throws Exception {
    giveNewAddresses(VOTERS);
    try (VoterProcesses voters = start()) {
      voters.awaitLeader();
      VOTERS.forEach(voters::kill);
      for (String voter : VOTERS) {
        publish(voter, List.of(voter));
        voters.start(voter);
      }
      VOTERS.forEach(voter -> awaitRunning(voters, voter));

      giveNewAddresses(VOTERS);

      voters.awaitLeader();
    }
  }

  /* A stopped process closes no connection. Its successor gets a copy of its disk. */
  @Test
  @Tag("soak")
  public void aLeaderThatLostPowerRejoinsAtANewAddress() throws Exception {
    giveNewAddresses(VOTERS);
    try (VoterProcesses voters = start()) {
      String leader = voters.awaitLeader();
      ProcessHandle powerless = ProcessHandle.of(voters.pid(leader)).orElseThrow();
      try {
        voters.signal(leader, "STOP");
        Path disk = Files.move(voters.directory(leader), voters.directory("powerless"));
        LocalVoters.copy(disk, voters.directory(leader));
        giveNewAddresses(List.of(leader));

        voters.start(leader);

        voters.awaitLeader();
        voters.kill(leader.equals("w") ? "n1" : "w");
        voters.awaitLeader();
      } finally {
        powerless.destroyForcibly();
      }
    }
  }

  private VoterProcesses start() throws IOException {
    Path shortCaches =
        Files.writeString(
            directory.resolve("java.security"),
            "networkaddress.cache.ttl=1\nnetworkaddress.cache.negative.ttl=1\n");
    return start(
        "ID.test",
        List.of(
            "-Djdk.net.hosts.file=" + directory.resolve("hosts-ID"),
            "-Djava.security.properties=" + shortCaches));
  }

  private static void awaitRunning(VoterProcesses voters, String voter) {
    await(voter + " reports its state, or exits")
        .until(() -> !voters.state(voter).equals("starts") || !isAlive(voters, voter));
    assertTrue(isAlive(voters, voter), voter + " has exited instead of waiting for the names");
  }

  private static boolean isAlive(VoterProcesses voters, String voter) {
    return ProcessHandle.of(voters.pid(voter)).isPresent();
  }

  private void giveNewAddresses(List<String> moved) throws IOException {
    moved.forEach(voter -> addresses.put(voter, "127.0.0." + ++lastAddress));
    for (String voter : VOTERS) {
      publish(voter, VOTERS);
    }
  }

  private void publish(String reader, List<String> names) throws IOException {
    Path next =
        Files.write(
            directory.resolve("next"),
            names.stream().map(name -> addresses.get(name) + " " + name + ".test").toList());
    Files.move(next, directory.resolve("hosts-" + reader), StandardCopyOption.ATOMIC_MOVE);
  }
}
