package io.primacy.election.node.operate;

import io.primacy.election.Actor;
import io.primacy.election.DamagedRecordException;
import io.primacy.election.Directives.Directive;
import io.primacy.election.ElectionView;
import io.primacy.election.node.console.CommandException;
import io.primacy.election.node.console.ExitCode;
import io.primacy.election.node.console.Json;
import io.primacy.election.node.console.StatusDocument;
import io.primacy.election.node.operate.CommandOptions.Confirmation;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import java.time.Clock;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;
import tools.jackson.databind.node.ObjectNode;

/** The base class of the commands that set and clear directives. */
abstract class DirectiveCommand implements Callable<Integer> {

  @Mixin final CommandOptions options = new CommandOptions();
  @Mixin final Confirmation confirmation = new Confirmation();

  private final Map<RecordKey, String> unreadable = new LinkedHashMap<>();
  private Optional<String> warning = Optional.empty();

  @Override
  public final Integer call() {
    checkArguments();
    try (NamespaceConnection operator = open()) {
      execute(operator);
    }
    if (!unreadable.isEmpty()) {
      throw new CommandException(ExitCode.NO, String.join(" ", unreadable.values()));
    }
    return ExitCode.OK;
  }

  /**
   * Reads elections, skipping unreadable records. The command still changes the readable elections,
   * and reports the unreadable ones at the end.
   */
  final List<ElectionView> readElections(NamespaceConnection operator, List<String> elections) {
    return operator.views(elections, this::recordUnreadable);
  }

  private void recordUnreadable(DamagedRecordException damaged) {
    unreadable.put(damaged.key(), String.valueOf(damaged.getMessage()));
  }

  NamespaceConnection open() {
    return options.open();
  }

  /**
   * Warns about unknown names. That is not an error, because a directive can be set before a node's
   * first start. More often, though, the name is a typo and the directive protects nothing.
   *
   * @return whether all names are known
   */
  final boolean warnIfNeverSeen(
      NamespaceConnection operator, Optional<String> node, List<ElectionView> views) {
    warning = operator.catalog().neverSeenMessage(node, views);
    warning.ifPresent(message ->
        options.warn(message + " Check the name, unless it has simply not been started yet."));
    return warning.isEmpty();
  }

  private void print(String text, ObjectNode object) {
    warning.ifPresent(message -> object.put("warning", message));
    options.print(text, object);
  }

  /**
   * Lets a subclass clear further state along with a directive, such as a cool-down. Returns a
   * phrase for each change, and also adds the changes to {@code json}.
   */
  List<String> clearRelatedState(NamespaceConnection operator, String election, ObjectNode json) {
    return List.of();
  }

  /** Validates the arguments, as far as that is possible without the configuration. */
  void checkArguments() {}

  abstract void execute(NamespaceConnection operator);

  final Actor actor() {
    return confirmation.actor(options);
  }

  final void set(NamespaceConnection operator, List<String> elections, Directive directive) {
    for (String election : elections) {
      try {
        operator.awaitChange("change " + election, operator.operations().set(election, directive));
      } catch (DamagedRecordException e) {
        recordUnreadable(e);
        continue;
      }
      String text = Texts.directive(directive, Clock.systemUTC());
      print(
          election + ": " + text + ".",
          Json.successResult(election, Json.enumName(directive.kind()))
              .set("directive", StatusDocument.directive(directive)));
    }
  }

  final void clear(
      NamespaceConnection operator,
      List<String> elections,
      Directive.Kind kind,
      Optional<String> node) {
    Actor by = actor();
    for (ElectionView view : readElections(operator, elections)) {
      String election = view.election();
      boolean wasSet =
          view.directives().all().stream()
              .anyMatch(each -> each.kind() == kind && each.node().equals(node));
      operator.awaitChange(
          "change " + election, operator.operations().clear(election, kind, node, by));
      String text = Texts.cleared(kind, node, wasSet);
      ObjectNode json =
          Json.successResult(election, "lift " + Json.enumName(kind)).put("was_there", wasSet);
      List<String> relatedChanges = clearRelatedState(operator, election, json);
      if (!relatedChanges.isEmpty()) {
        text = (wasSet ? text + ", and " : "") + String.join(", and ", relatedChanges);
      }
      print(election + ": " + text + ".", json);
    }
  }
}
