package io.primacy.testing;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A switch and some machines, each in its own network namespace. Needs root and iproute2. */
public final class NamespaceNetwork implements AutoCloseable {

  private static final String NOBODY = "02:00:00:00:00:ff";

  private final String id = "primacy-" + ProcessHandle.current().pid();
  private final List<String> names;

  public NamespaceNetwork(List<String> names) {
    this.names = names;
    ip("netns add " + id);
    ip("-n " + id + " link add switch type bridge");
    ip("-n " + id + " link set switch up");
    for (String name : names) {
      String machine = machine(name);
      ip("netns add " + machine);
      ip(
          ("-n " + id + " link add name " + name + " type veth")
              + (" peer name eth0 address " + mac(name) + " netns " + machine));
      ip("-n " + machine + " address add " + address(name) + "/24 dev eth0");
      ip("-n " + machine + " link set lo up");
      ip("-n " + machine + " link set eth0 up");
      ip("-n " + id + " link set dev " + name + " up");
      plugIn(name);
      // Permanent entries, as behind a router. Otherwise connecting would fail instead of hanging.
      names.stream()
          .filter(other -> !other.equals(name))
          .forEach(other -> direct(name, other, mac(other)));
    }
  }

  /** Drops all packets from and to a machine. */
  public void unplug(String name) {
    ip("-n " + id + " link set dev " + name + " nomaster");
  }

  public void plugIn(String name) {
    ip("-n " + id + " link set dev " + name + " master switch");
  }

  public String address(String name) {
    return "10.99.0." + (names.indexOf(name) + 1);
  }

  /** Silently drops all packets between two machines, by addressing them to nobody. */
  public void cut(String one, String other) {
    direct(one, other, NOBODY);
    direct(other, one, NOBODY);
  }

  public void heal(String one, String other) {
    direct(one, other, mac(other));
    direct(other, one, mac(one));
  }

  private void direct(String from, String to, String mac) {
    ip("-n " + machine(from) + " neigh replace " + address(to) + " lladdr " + mac + " dev eth0");
  }

  /** The prefix of a command that runs on a machine. */
  public List<String> enter(String name) {
    return List.of("ip", "netns", "exec", machine(name));
  }

  @Override
  public void close() {
    names.forEach(name -> run("netns delete " + machine(name)));
    run("netns delete " + id);
  }

  private String machine(String name) {
    return id + "-" + name;
  }

  private String mac(String name) {
    return "02:00:00:00:00:0" + (names.indexOf(name) + 1);
  }

  private static void ip(String arguments) {
    String problem = run(arguments);
    if (!problem.isEmpty()) {
      throw new AssertionError(
          "This test needs network namespaces: run it as root, with iproute2. 'ip "
              + arguments
              + "' said: "
              + problem);
    }
  }

  /* Returns the error message, or an empty string. */
  private static String run(String arguments) {
    List<String> command = new ArrayList<>(List.of("ip"));
    command.addAll(List.of(arguments.split(" ", -1)));
    try {
      Process ip = new ProcessBuilder(command).redirectErrorStream(true).start();
      String said = new String(ip.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      boolean ended = ip.waitFor(2, TimeUnit.MINUTES);
      return ended && ip.exitValue() == 0 ? "" : said.strip() + " (exit code not 0)";
    } catch (IOException e) {
      return String.valueOf(e.getMessage());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return "interrupted";
    }
  }
}
