package io.primacy.election.node.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One setting of the node, with a text that it accepts.
 *
 * @param key the full key, for example {@code primacy.http.bind}
 * @param form how a text fits into the value: {@code http://h/%s}
 * @param word the text to be replaced, which no other setting contains
 */
record EachSetting(String key, String form, String word) {

  /** The settings that exist. A test compares this file with the build. */
  static final Path INVENTORY =
      Path.of(
          "..", "..", "tests", "system", "src", "test", "resources", "inventory", "settings.txt");

  private static final Pattern SETTING =
      Pattern.compile("(?:\\+ )?(?:required )?(?<name>[a-z][\\w.-]*(?:\\.<key>)?)(?:  # .*)?");

  /** The text is one of several in a list. */
  private static final String LIST = "[a, %s]";

  private static final String ELECTION = "primacy.elections[0].";
  private static final String DATABASE = "jdbc:postgresql://h/%s";
  private static final String NAME = "x509:CN=%s";

  /**
   * What settings need that do not accept any text. Without %s, it is the only text. The keys are
   * those of the inventory with their section, without {@code primacy.}
   */
  private static final Map<String, String> FORMS =
      Map.ofEntries(
          Map.entry("database.servers.SERVER.url", DATABASE),
          Map.entry("election.atomix.address", "h:1"),
          Map.entry("election.atomix.members", "n1=h:1"),
          Map.entry("election.kubernetes.pod-ip", "192.0.2.1"),
          Map.entry("election.kubernetes.recovery", "manual"),
          Map.entry("election.mysql.recovery", "manual"),
          Map.entry("election.postgres.recovery", "manual"),
          Map.entry("election.mysql.url", "jdbc:mariadb://h/%s"),
          Map.entry("election.postgres.url", DATABASE),
          Map.entry("election.raft.connect", "h:1"),
          Map.entry("election.raft.members", "n1=h:1"),
          Map.entry("election.zookeeper.connect", "h:1/%s"),
          Map.entry("election.zookeeper.readers", NAME),
          Map.entry("election.zookeeper.root", "/%s"),
          Map.entry("election.zookeeper.writers", NAME),
          Map.entry("exec.command", LIST),
          Map.entry("exec.ready.http", "http://h/%s"),
          Map.entry("exec.stop-command", LIST),
          Map.entry("health.checks.http.url", "http://h/%s"),
          Map.entry("health.checks.jdbc.url", DATABASE),
          Map.entry("health.checks.ntp.server", "h:1"),
          Map.entry("health.checks.script.command", LIST),
          Map.entry("health.checks.tcp.address", "h:1"));

  /**
   * Sections, and what another test covers: the store decides which settings there are, and {@code
   * exec.alive} is read as a health check.
   */
  private static final Pattern NO_VALUE =
      Pattern.compile(
          "[a-z]+|health.checks|exec.ready|exec.alive.*|elections\\[].failback|election.provider|election.move-from.\\w+");

  /** The stores that have settings. */
  static List<String> stores() throws IOException {
    Pattern section = Pattern.compile("\\[primacy\\.election\\.([a-z]+)]");
    return Files.readAllLines(INVENTORY).stream()
        .map(section::matcher)
        .filter(Matcher::matches)
        .map(found -> found.group(1))
        .toList();
  }

  /** All settings that a node with this store can have. */
  static List<EachSetting> of(String store) throws IOException {
    List<EachSetting> all = new ArrayList<>();
    String section = "";
    for (String line : Files.readAllLines(INVENTORY)) {
      if (line.startsWith("[")) {
        section = line.substring(1, line.length() - 1);
      }
      Matcher setting = SETTING.matcher(line);
      boolean isOfAnotherStore =
          section.matches("primacy\\.election\\.\\w+") && !section.endsWith("." + store);
      if (section.startsWith("primacy") && !isOfAnotherStore && setting.matches()) {
        String key = (section + "." + setting.group("name")).replaceFirst("primacy\\.", "");
        if (!NO_VALUE.matcher(key).matches()) {
          all.add(of(key, all.size()));
        }
      }
    }
    return all;
  }

  private static EachSetting of(String key, int number) {
    String form = FORMS.getOrDefault(key, "%s");
    // A check can only name an election of this node.
    boolean isElection = key.endsWith(".elections") || key.equals("elections[].name");
    String word = isElection ? "ledger" : form.contains("%s") ? "word" + (100 + number) : form;
    String documented = key.replace("<key>", "a").replace("SERVER", "pg1").replace("[]", "[0]");
    String full = "primacy." + documented + (key.endsWith(".attributes") ? ".a" : "");
    return new EachSetting(full, form, word);
  }

  /** Whether it belongs to a candidacy. All of them are in one object. */
  boolean isOfElection() {
    return key.startsWith(ELECTION);
  }

  /** The key as a line of the file contains it. */
  String inFile() {
    return key.replace(ELECTION, "");
  }

  boolean isInList() {
    return form.equals(LIST);
  }

  /** What stands before the text. */
  String before() {
    return isInList() || !form.contains("%s") ? "" : form.replaceFirst("%s.*", "");
  }
}
