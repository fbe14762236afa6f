package io.primacy.lab.inventory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Which changes an inventory accepts. */
class InventoryFileTest {

  private static final Set<Entry> RELEASED = status("--json", "--wait=number", "required --config");

  private final InventoryFile file = InventoryFile.parse("").release(RELEASED);

  @Test
  void theReleasedBuildIsAccepted() {
    assertEquals(List.of(), losses(file, RELEASED));
    assertEquals(List.of(), file.unlisted(RELEASED));
    assertEquals(file.toString(), InventoryFile.parse(file.toString()).toString());
  }

  @Test
  void aReleasedEntryCannotBeRemovedByAnUpdate() {
    Set<Entry> build = status("--json", "--wait=text", "required --config");
    String loss =
        "Scripts that use '--wait=number' of `primacy status` fail. New there: '--wait=text'.";
    assertEquals(List.of(loss), losses(file, build));

    InventoryFile updated = file.update(build);

    assertEquals(
        List.of("Scripts that use '--wait=number' of `primacy status` fail."),
        losses(updated, build));
    assertEquals(losses(updated, build), losses(updated.release(build), build));
  }

  @Test
  void aLostSectionIsOneLoss() {
    assertEquals(List.of("Scripts that run `primacy status` fail."), losses(file, Set.of()));
  }

  @Test
  void aNewEntryIsListedByAnUpdateAndCanChangeUntilTheRelease() {
    Set<Entry> build = with(RELEASED, "--since");
    assertEquals(List.of("New in [primacy status]: --since"), file.unlisted(build));

    InventoryFile updated = file.update(build);

    assertThat(updated.toString()).contains("\n+ --since\n");
    assertEquals(List.of(), updated.unlisted(build));
    assertEquals(List.of(), losses(updated, RELEASED));
    assertEquals(List.of("Gone from [primacy status]: --since"), updated.unlisted(RELEASED));
    assertEquals(
        List.of("Scripts that use '--since' of `primacy status` fail."),
        losses(updated.release(build), RELEASED));
  }

  @Test
  void aRestrictionCanEndButNotBegin() {
    assertEquals(List.of(), losses(file, status("--json", "--wait=number", "--config")));
    assertEquals(List.of(), file.unlisted(status("--json", "--wait=number", "--config")));
    assertEquals(
        List.of(
            "Scripts that use '--json' of `primacy status` fail. New there: 'required --json'."),
        losses(file, status("required --json", "--wait=number", "required --config")));
  }

  @Test
  void aNewDemandOnExistingUsersNeedsAReason() {
    Set<Entry> build = with(RELEASED, "required --user");
    List<String> loss =
        List.of(
            "Scripts that run `primacy status` without 'required --user' fail. Make it optional.");
    assertEquals(loss, losses(file, build));
    assertEquals(loss, losses(file.update(build), build));

    String reason = "+ required --user  # nobody could use the command without it\n";
    InventoryFile edited = InventoryFile.parse(file + reason);
    assertEquals(List.of(), losses(edited.update(build), build));

    Set<Entry> newCommand = new TreeSet<>(RELEASED);
    newCommand.add(new Entry("primacy new", "required --user"));
    assertEquals(List.of(), losses(file.update(newCommand), newCommand));
  }

  @Test
  void aReleasedDemandNoLongerNeedsItsReason() {
    Set<Entry> build = with(RELEASED, "required --user");
    String reason = "+ required --user  # nobody could use the command without it\n";

    String text = InventoryFile.parse(file + reason).release(build).toString();

    assertThat(text).contains("\nrequired --user\n");
    InventoryFile released = InventoryFile.parse(text);
    assertEquals(List.of(), losses(released, build));
    assertEquals(List.of(), released.unlisted(build));
    assertEquals(
        List.of("Scripts that use 'required --user' of `primacy status` fail."),
        losses(released, RELEASED));
  }

  @Test
  void aDeliberateRemovalNeedsAReason() {
    Set<Entry> build = status("--wait=number", "required --config");
    String text = file.toString();

    InventoryFile deleted = InventoryFile.parse(text.replace("--json\n", ""));
    assertThat(losses(deleted, build).get(0)).startsWith("Released entries were deleted");

    InventoryFile withoutReason = InventoryFile.parse(text.replace("--json", "- --json"));
    assertEquals(
        List.of("'- --json' has no reason. Append '  # ' and why."), losses(withoutReason, build));

    InventoryFile withReason = InventoryFile.parse(text.replace("--json", "- --json  # crashed"));
    assertEquals(List.of(), losses(withReason, build));
    assertEquals(withReason.toString(), withReason.update(build).toString());
  }

  private static List<String> losses(InventoryFile file, Set<Entry> build) {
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
