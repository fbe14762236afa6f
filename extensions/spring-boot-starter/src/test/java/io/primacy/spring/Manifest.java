package io.primacy.spring;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Reads examples/kubernetes/payments-without-database.yaml. */
final class Manifest {

  private static final Path FILE =
      Path.of("../../examples/kubernetes/payments-without-database.yaml");
  private static final Pattern VARIABLE =
      Pattern.compile("(?m)^ *- \\{ name: (\\w+), value: \"?(.*?)\"? }");

  private Manifest() {}

  /** The environment variables of its container. */
  static Map<String, String> variables() throws IOException {
    return VARIABLE
        .matcher(Files.readString(FILE))
        .results()
        .collect(Collectors.toMap(found -> found.group(1), found -> found.group(2)));
  }
}
