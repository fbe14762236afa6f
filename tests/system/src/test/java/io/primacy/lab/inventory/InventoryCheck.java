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
    InventoryFile listed = InventoryFile.parse(Files.exists(path) ? Files.readString(path) : "");
    String task = System.getProperty("inventory", "compare");
    switch (task) {
      case "compare" -> {}
      case "update" -> listed = write(path, listed.update(build));
      case "release" -> listed = write(path, listed.release(build));
      default -> fail("-Dinventory=" + task + ": write update or release.");
    }
    List<String> losses = listed.losses(build, inventory);
    List<String> unlisted = listed.unlisted(build);
    List<String> report = new ArrayList<>();
    if (!losses.isEmpty()) {
      report.add("This build breaks what users depend on, according to " + file + ":");
      losses.forEach(loss -> report.add("  " + loss));
      report.add("Restore it. CONTRIBUTING.md describes deliberate corrections.");
    }
    if (!unlisted.isEmpty()) {
      report.add("This build differs from " + file + ":");
      unlisted.forEach(each -> report.add("  " + each));
      report.add("To accept this, run " + COMMAND);
    }
    if (!report.isEmpty()) {
      fail(String.join("\n", report));
    }
  }

  private static InventoryFile write(Path path, InventoryFile content) throws IOException {
    Files.writeString(path, content.toString());
    return content;
  }
}
