package io.primacy.lab.inventory;

import static org.junit.jupiter.api.Assertions.fail;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Compares an inventory with the build, or updates its file first if the command says so. */
final class InventoryCheck {

  /** The repository. */
  static final Path ROOT = Path.of("..", "..").toAbsolutePath().normalize();

  private static final Path FILES = Path.of("tests/system/src/test/resources/inventory");
  private static final String COMMAND =
      "./mvnw test -am -pl tests/system -Dtest='*InventoryTest' -Dinventory=update";

  private InventoryCheck() {}

  static void check(Inventory inventory, Set<Entry> build) throws IOException {
    Path file = FILES.resolve(inventory.fileName());
    Path path = ROOT.resolve(file);
    String task = System.getProperty("inventory", "compare");
    switch (task) {
      case "compare" -> {}
      case "update" -> Files.writeString(path, new InventoryFile(build).toString());
      default -> fail("-Dinventory=" + task + ": write update.");
    }
    InventoryFile listed = InventoryFile.parse(Files.readString(path));
    List<String> differences = listed.differences(build);
    if (differences.isEmpty()) {
      return;
    }
    List<String> report = new ArrayList<>(List.of("This build differs from " + file + ":"));
    differences.forEach(each -> report.add("  " + each));
    List<String> losses = listed.losses(build, inventory);
    if (!losses.isEmpty()) {
      report.add("This breaks what users depend on:");
      losses.forEach(loss -> report.add("  " + loss));
      report.add("Restore it, or write the upgrade step into CHANGELOG.md. See CONTRIBUTING.md.");
    }
    report.add("To accept the differences, run " + COMMAND);
    fail(String.join("\n", report));
  }
}
