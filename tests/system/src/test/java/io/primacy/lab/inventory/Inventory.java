package io.primacy.lab.inventory;

import java.util.regex.Pattern;

/** The inventories, and what users lose when something in them is gone or demands more. */
enum Inventory {
  API(
      "Programs that use %1$s (%2$s) no longer compile or run.",
      "Programs that use %1$s no longer compile or run.",
      "Programs that implement %1$s lack '%2$s'. Give it a default.") {

    private static final Pattern PACKAGE = Pattern.compile("^(?:[a-z]\\w*\\.)+");
    private static final Pattern CALL = Pattern.compile("(?:^|.* )(\\w+)(\\(.*?\\)).*");

    @Override
    String ofEntry(String section, String text) {
      var call = CALL.matcher(text);
      if (!call.matches()) {
        return super.ofEntry(section, text);
      }
      String type = PACKAGE.matcher(section).replaceFirst("");
      String method = call.group(1).equals("new") ? "new " + type : type + "." + call.group(1);
      return "Programs that call %s%s no longer compile or run. It was '%s' of %s."
          .formatted(method, call.group(2), text, section);
    }
  },
  COMMANDS(
      "Scripts that use '%2$s' of `%1$s` fail.",
      "Scripts that run `%1$s` fail.",
      "Scripts that run `%1$s` without '%2$s' fail. Make it optional.") {

    @Override
    String ofEntry(String section, String text) {
      return switch (section) {
        case CommandLineOptions.COMMANDS -> ofSection("primacy " + text);
        case CommandLineOptions.EXIT_CODES ->
            "Scripts that check the exit code fail: '" + text + "'.";
        default -> super.ofEntry(section, text);
      };
    }
  },
  SETTINGS(
      "Configurations that set '%2$s' in %1$s are rejected.",
      "Configurations that contain %1$s are rejected.",
      "Configurations without '%2$s' in %1$s are rejected. Give it a default."),
  EVENTS(
      "Programs that read '%2$s' of the event '%1$s' fail.",
      "Programs that wait for the event '%1$s' wait forever.",
      "The event '%1$s' requires '%2$s'.") {

    @Override
    String ofEntry(String section, String text) {
      return section.equals(EventFields.EVENTS) ? ofSection(text) : super.ofEntry(section, text);
    }
  },
  OUTPUT(
      "Scripts that read '%2$s' in the output of `%1$s --json` fail.",
      "Scripts that read the output of `%1$s --json` fail.",
      "The output of `%1$s --json` requires '%2$s'."),
  HTTP(
      "Programs that expect '%2$s' as answer to '%1$s' fail.",
      "Programs that request '%1$s' fail.", "Requests '%1$s' require '%2$s'."),
  MONITORING(
      "Dashboards, alerts and programs that use '%2$s' (%1$s) show nothing.",
      "Dashboards, alerts and programs that use '%1$s' show nothing.",
      "Monitoring of '%1$s' requires '%2$s'."),
  RECORDS(
      "Nodes of earlier versions cannot read records without '%2$s' (%1$s).",
      "Nodes of earlier versions cannot read stores without '%1$s'.",
      "Nodes of earlier versions do not write '%2$s' (%1$s)."),
  STORES(
      "Nodes of earlier versions, grants and queries that use '%2$s' of %1$s fail.",
      "Nodes of earlier versions, grants and queries that use %1$s fail.",
      "Nodes of earlier versions cannot add rows to %1$s without '%2$s'. Give it a default."),
  PACKAGES(
      "Installations that use '%2$s' of %1$s fail.",
      "Installations that use %1$s fail.",
      "Installations with %1$s can fail because of the new '%2$s'.");

  private final String entry;
  private final String section;
  private final String demand;

  Inventory(String entry, String section, String demand) {
    this.entry = entry;
    this.section = section;
    this.demand = demand;
  }

  /** The name of its file. */
  String fileName() {
    return name().toLowerCase(java.util.Locale.ROOT) + ".txt";
  }

  /** An entry is gone or has changed. */
  String ofEntry(String section, String text) {
    return entry.formatted(section, text);
  }

  /** A section is gone with all of its entries. */
  String ofSection(String section) {
    return this.section.formatted(section);
  }

  /** Existing users must do something that they did not have to do. */
  String ofDemand(String section, String text) {
    return demand.formatted(section, text);
  }
}
