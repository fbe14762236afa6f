package io.primacy.election.node.config;

import io.primacy.election.ElectionsConfig;
import io.primacy.election.node.backends.InstalledBackends;
import io.primacy.election.service.internal.config.Section;
import io.primacy.election.spi.Setting;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the environment variables that filled a secret below {@code primacy.election}.
 *
 * <p>A variable can reach a setting through an include, another key or a concatenation, and the
 * HOCON library does not say which one did. So this class resolves the file once more, with each
 * variable's value replaced by its name between two marks. From {@code auth = "app:"${PASS}}, it
 * gets {@code app:<mark>PASS<mark>}.
 */
public final class SecretVariables {

  private static final String MARK = "\0"; // No variable can contain it.

  /** The variables of database clients, which supply the password if a store's URL has none. */
  private static final List<String> OF_CLIENTS = List.of("PGPASSWORD", "MYSQL_PWD");

  private SecretVariables() {}

  /**
   * Returns the names of the variables.
   *
   * @param read reads the configuration of the same node with another environment
   */
  public static Set<String> of(
      NodeConfig node,
      Map<String, String> environment,
      Function<Map<String, String>, NodeConfig> read) {
    return node.snapshot().hasFile()
        ? inFile(node.snapshot().file(), node.elections(), environment)
        : OF_CLIENTS.stream()
            .filter(environment::containsKey)
            .filter(name -> !secrets(read.apply(without(name, environment))).equals(secrets(node)))
            .collect(Collectors.toSet());
  }

  private static Map<String, String> without(String name, Map<String, String> environment) {
    Map<String, String> rest = new HashMap<>(environment);
    rest.remove(name);
    return rest;
  }

  private static List<?> secrets(NodeConfig node) {
    return secretSettings(node.elections()).map(node.elections().settings()::find).toList();
  }

  private static Stream<Setting<?>> secretSettings(ElectionsConfig store) {
    return store.provider().settings().stream().filter(Setting::isSecret);
  }

  private static Stream<String> secretKeys(String prefix, ElectionsConfig store) {
    return secretSettings(store).map(each -> prefix + store.provider().name() + "." + each.name());
  }

  private static Set<String> inFile(
      Path file, ElectionsConfig store, Map<String, String> environment) {
    if (ConfigFile.isProperties(file)) {
      return Set.of(); // Properties have no substitutions.
    }
    Set<String> declared =
        Stream.concat(
                secretKeys("", store),
                store.moveFrom().stream()
                    .flatMap(old -> secretKeys(NodeConfigReader.MOVE_FROM, old)))
            .collect(Collectors.toSet());
    Set<String> found = new TreeSet<>();
    Map<String, String> marks = new HashMap<>(environment);
    marks.replaceAll((name, _) -> MARK + name + MARK);
    new HoconFile(file)
        .read(InstalledBackends.providers(), marks)
        .primacy()
        .section("election", "")
        .values()
        .forEach((element, value) -> {
          String key = Section.withoutIndex(element);
          // A store also passes on properties that it does not declare, such as
          // ssl.keyStore.password.
          boolean isSecret = declared.contains(key) || key.matches(UrlPasswords.KEY);
          found.addAll(inValue(value.text(), isSecret, environment));
        });
    return Set.copyOf(found);
  }

  /*
   * Returns all variables in a secret value. In any other value, only those count that supply the
   * password of a URL, and not, for example, its host.
   */
  private static Set<String> inValue(
      String marked, boolean isSecret, Map<String, String> environment) {
    StringBuilder value = new StringBuilder();
    Map<String, BitSet> positions = new HashMap<>();
    boolean isName = false;
    for (String piece : marked.split(MARK, -1)) {
      int start = value.length();
      value.append(isName ? environment.getOrDefault(piece, "") : piece);
      if (isName) {
        positions.computeIfAbsent(piece, _ -> new BitSet()).set(start, value.length());
      }
      isName = !isName;
    }
    BitSet passwords = UrlPasswords.find(value.toString());
    positions.values().removeIf(each -> !isSecret && !each.intersects(passwords));
    return positions.keySet();
  }
}
