package io.primacy.lab.inventory;

import io.primacy.election.node.Main;
import io.primacy.election.node.console.ExitCode;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The commands with their options and arguments, and the exit codes. */
final class CommandLineOptions {

  static final String COMMANDS = "commands";
  static final String EXIT_CODES = "exit codes";

  /** The constants can get other names. What a code means, and its number, stay. */
  private static final Map<Integer, String> MEANINGS =
      Map.of(
          ExitCode.OK, "success, or yes",
          ExitCode.NO, "no",
          ExitCode.USAGE, "the command line is wrong, or the command was not confirmed",
          ExitCode.UNAVAILABLE, "the store did not answer or refused",
          ExitCode.SOFTWARE, "a defect of the program",
          ExitCode.GAVE_UP, "a supervised node ended too often",
          ExitCode.CANNOT_WRITE, "a file cannot be written",
          ExitCode.STUCK, "a component did not stop in time",
          ExitCode.CONFIGURATION, "the configuration cannot be used");

  private CommandLineOptions() {}

  static Set<Entry> all() {
    CommandLine primacy = Main.commandLine();
    Set<Entry> options = new TreeSet<>();
    addOptions(primacy.getCommandSpec(), options);
    primacy.getSubcommands().values().forEach(each -> addOptions(each.getCommandSpec(), options));
    Set<Entry> entries = Entry.groupCommon(options, "every command");
    for (String command : primacy.getSubcommands().keySet()) {
      entries.add(new Entry(COMMANDS, command));
    }
    MEANINGS.forEach((code, meaning) -> entries.add(new Entry(EXIT_CODES, code + " " + meaning)));
    // The help also lists codes of Java itself.
    for (String code : primacy.getCommandSpec().usageMessage().exitCodeList().keySet()) {
      if (!MEANINGS.containsKey(Integer.valueOf(code))) {
        entries.add(new Entry(EXIT_CODES, code));
      }
    }
    return entries;
  }

  private static void addOptions(CommandSpec command, Set<Entry> entries) {
    String section = command.qualifiedName();
    command
        .options()
        .forEach(option ->
            Stream.of(option.names())
                .forEach(name -> entries.add(entry(section, name, option, "="))));
    List<? extends ArgSpec> arguments = command.positionalParameters();
    for (int i = 0; i < arguments.size(); i++) {
      entries.add(entry(section, "argument " + (i + 1), arguments.get(i), ": "));
    }
  }

  private static Entry entry(String section, String name, ArgSpec argument, String separator) {
    String value = argument.arity().max() == 0 ? "" : separator + value(argument);
    // In a group, an option is required only if no other one of the group is given.
    // An option's further names are alternatives, so none of them is required.
    boolean isAlias = argument instanceof OptionSpec option && !option.longestName().equals(name);
    boolean isRequired = argument.required() && argument.group() == null && !isAlias;
    return new Entry(section, (isRequired ? "required " : "") + name + value);
  }

  private static String value(ArgSpec argument) {
    Class<?> type = argument.auxiliaryTypes()[0];
    boolean isNumber = type.isPrimitive() || Number.class.isAssignableFrom(type);
    return (isNumber ? "number" : "text") + (argument.arity().max() > 1 ? "..." : "");
  }
}
