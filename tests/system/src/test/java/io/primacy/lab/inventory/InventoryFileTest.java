package io.primacy.lab.inventory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Which changes an inventory reports, and which of them it calls a loss. */
class InventoryFileTest {

  private static final Set<Entry> RELEASED = status("--json", "--wait=number", "required --config");

  private final InventoryFile file = new InventoryFile(RELEASED);

  @Test
  void theListedBuildIsAccepted() {
    assertEquals(List.of(), losses(RELEASED));
    assertEquals(List.of(), file.differences(RELEASED));
    assertEquals(file, InventoryFile.parse(file.toString()));
  }

  @Test
  void aChangedEntryIsALossAndAnUpdateRemovesIt() {
    Set<Entry> build = status("--json", "--wait=text", "required --config");

    assertThat(losses(build))
        .containsExactly("Scripts that use '--wait=number' of `primacy status` fail.");
    assertThat(file.differences(build))
        .containsExactly(
            "Gone from [primacy status]: --wait=number", "New in [primacy status]: --wait=text");
    assertThat(new InventoryFile(build))
        .hasToString("[primacy status]\nrequired --config\n--json\n--wait=text\n");
  }

  @Test
  void aLostSectionIsOneLoss() {
    assertEquals(List.of("Scripts that run `primacy status` fail."), losses(Set.of()));
  }

  @Test
  void aNewEntryIsADifferenceButNoLoss() {
    Set<Entry> build = with(RELEASED, "--since");

    assertEquals(List.of("New in [primacy status]: --since"), file.differences(build));
    assertEquals(List.of(), losses(build));
  }

  @Test
  void aRestrictionIsALossWhenItBeginsButNotWhenItEnds() {
    assertEquals(List.of(), losses(status("--json", "--wait=number", "--config")));
    assertThat(losses(status("required --json", "--wait=number", "required --config")))
        .contains("Scripts that use '--json' of `primacy status` fail.");
  }

  @Test
  void aNewDemandIsALossOnlyForExistingUsers() {
    assertThat(losses(with(RELEASED, "required --user")))
        .containsExactly(
            "Scripts that run `primacy status` without 'required --user' fail. Make it optional.");

    Set<Entry> newCommand = new TreeSet<>(RELEASED);
    newCommand.add(new Entry("primacy new", "required --user"));
    assertEquals(List.of(), losses(newCommand));
  }

  private List<String> losses(Set<Entry> build) {
    return file.losses(build, Inventory.COMMANDS);
  }

  private static Set<Entry> status(String... texts) {
    return Stream.of(texts)
        .map(text -> new Entry("primacy status", text))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static Set<Entry> with(Set<Entry> entries, String text) {
    Set<Entry> all = new TreeSet<>(entries);
    all.addAll(status(text));
    return all;
  }
}
