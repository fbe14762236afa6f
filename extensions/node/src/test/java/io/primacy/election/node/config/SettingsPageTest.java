package io.primacy.election.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Compares the settings reference with the inventory, which another test keeps up to date. */
class SettingsPageTest {

  private static final Path PAGE = Path.of("..", "..", "docs", "reference", "settings.md");

  private static final Pattern CODE = Pattern.compile("`([^`]+)`");
  private static final Pattern ENTRY =
      Pattern.compile("(?:\\+ )?(?:required )?([a-z][\\w.<>-]*)(?::.*|  # .*)?");

  /** They select the other settings of a check, so the inventory does not list them. */
  private static final Set<String> TYPES_OF_CHECKS =
      Set.of("primacy.health.checks.NAME.type", "primacy.exec.alive.type");

  @Test
  void everySettingHasARow() throws IOException {
    Set<String> existing = existing();
    existing.removeIf(key -> isSection(key, existing));

    assertThat(existing).hasSizeGreaterThan(100);
    existing.removeAll(documented());
    assertThat(existing).as("settings without a row in %s", PAGE).isEmpty();
  }

  @Test
  void everyRowIsASetting() throws IOException {
    Set<String> documented = documented();
    documented.removeAll(existing());

    assertThat(documented)
        .as(
            "rows in %s without a setting in the inventory. If the setting is new, run"
                + " ./mvnw test -am -pl tests/system -Dtest='*InventoryTest' -Dinventory=update",
            PAGE)
        .isEqualTo(TYPES_OF_CHECKS);
  }

  /* The level "primacy.log" is a setting, although others begin with its name. */
  private static boolean isSection(String key, Set<String> all) {
    return !key.equals("primacy.log")
        && all.stream().anyMatch(other -> other.startsWith(key + "."));
  }

  /** The full keys, written as on the page. */
  private static Set<String> existing() throws IOException {
    Set<String> keys = new TreeSet<>();
    String prefix = "";
    for (String line : Files.readAllLines(EachSetting.INVENTORY)) {
      Matcher entry = ENTRY.matcher(line);
      if (line.startsWith("[")) {
        prefix = line.startsWith("[primacy") ? line.substring(1, line.length() - 1) + "." : "";
      } else if (entry.matches()) {
        keys.add(
            (prefix + entry.group(1))
                .replace("<key>", "*")
                .replace("SERVER", "NAME")
                .replaceFirst("(?<=health\\.checks\\.)\\w+", "NAME"));
      }
    }
    return keys;
  }

  /** The keys in the first column of each table of settings, with the prefixes of its heading. */
  private static Set<String> documented() throws IOException {
    Set<String> keys = new TreeSet<>();
    for (String table : Files.readString(PAGE).split("\n\n", -1)) {
      if (table.startsWith("| Setting")) {
        List<List<String>> rows = table.lines().map(SettingsPageTest::namesInFirstCell).toList();
        List<String> prefixes = rows.get(0).stream().map(prefix -> prefix + ".").toList();
        for (String prefix : prefixes.isEmpty() ? List.of("") : prefixes) {
          rows.stream().skip(1).flatMap(List::stream).forEach(name -> keys.add(prefix + name));
        }
      }
    }
    return keys;
  }

  private static List<String> namesInFirstCell(String row) {
    return CODE.matcher(row.split("\\|", -1)[1]).results().map(name -> name.group(1)).toList();
  }
}
