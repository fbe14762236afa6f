package io.primacy.lab.inventory;

import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the build's files and classes with the inventory of what users can depend on. */
class InventoryTest {

  /** Programs use its commands, not its classes. */
  private static final String NODE = "extensions/node";

  private static final Path ROOT = InventoryCheck.ROOT;

  private final ProjectFiles files = new ProjectFiles(ROOT);

  @TempDir Path directory;

  @Test
  void publicTypesMatchTheInventory() throws Exception {
    Set<Entry> build = new TreeSet<>();
    for (Path module : files.publishedModules()) {
      boolean hasClasses = !module.endsWith("bom") && !module.endsWith(NODE);
      if (hasClasses) {
        build.addAll(PublicTypes.of(module.resolve("target")));
      }
    }
    InventoryCheck.check(Inventory.API, build);
  }

  @Test
  void commandsMatchTheInventory() throws Exception {
    InventoryCheck.check(Inventory.COMMANDS, CommandLineOptions.all());
  }

  @Test
  void settingsMatchTheInventory() throws Exception {
    Set<Entry> build = new TreeSet<>(ConfigurationKeys.ofNode(directory));
    build.addAll(
        ConfigurationKeys.ofSpring(
            ROOT.resolve(
                "extensions/spring-boot-starter/src/main/resources/META-INF/spring-configuration-metadata.json")));
    build.addAll(files.variables());
    build.addAll(LogSettings.all());
    InventoryCheck.check(Inventory.SETTINGS, build);
  }

  @Test
  void eventsMatchTheInventory() throws Exception {
    InventoryCheck.check(
        Inventory.EVENTS, EventFields.all(ROOT.resolve(NODE).resolve("target/classes")));
  }

  @Test
  void recordsMatchTheInventory() throws Exception {
    InventoryCheck.check(Inventory.RECORDS, StoredRecords.write().entries());
  }

  @Test
  void packagesMatchTheInventory() throws Exception {
    Set<Entry> build = new TreeSet<>(files.artifacts());
    build.addAll(files.unit());
    build.addAll(files.fenceTables());
    build.addAll(files.archives(directory));
    InventoryCheck.check(Inventory.PACKAGES, build);
  }
}
