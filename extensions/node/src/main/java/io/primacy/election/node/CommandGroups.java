package io.primacy.election.node;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Help;

/** Groups the commands by purpose for {@code --help}, as in docs/reference/commands.md. */
final class CommandGroups {

  private record Group(String purpose, List<String> commands) {}

  private static final List<Group> GROUPS =
      List.of(
          new Group("Run a process", List.of("run", "exec", "witness")),
          new Group("See who leads", List.of("status", "serve")),
          new Group(
              "Investigate",
              List.of("watch", "history", "explain", "locks", "stop-check", "doctor")),
          new Group("Change the leader", List.of("handover", "step-down", "drill")),
          new Group(
              "Control who may lead",
              List.of("pause", "resume", "prefer", "priority", "drain", "undrain")),
          new Group("Stop reporting an unused election", List.of("retire")),
          new Group("Handle an incident", List.of("fence", "repair", "accept")),
          new Group("Change the store", List.of("move")),
          new Group("Set up", List.of("backends", "generate-completion")));

  private CommandGroups() {}

  static List<String> names() {
    List<String> names = new ArrayList<>();
    for (Group group : GROUPS) {
      names.addAll(group.commands());
    }
    return List.copyOf(names);
  }

  /**
   * Renders the command list for {@code --help}. Commands without a group come last: {@code help}
   * itself, and those that the development tools add.
   */
  static String render(Help help) {
    Map<String, Help> remaining = new LinkedHashMap<>(help.subcommands());
    StringBuilder text = new StringBuilder();
    for (Group group : GROUPS) {
      Map<String, Help> members = new LinkedHashMap<>(remaining);
      members.values().removeIf(each -> !group.commands().contains(each.commandSpec().name()));
      remaining.keySet().removeAll(members.keySet());
      text.append(help.createHeading("%n%s:%n", group.purpose())).append(help.commandList(members));
    }
    return text + help.createHeading("%nOther:%n") + help.commandList(remaining);
  }
}
