package io.primacy.lab.bench;

import io.primacy.lab.bench.report.Comparison;
import io.primacy.lab.bench.report.Comparison.Row;
import io.primacy.lab.bench.report.Lease;
import io.primacy.lab.bench.report.Result.Figure;
import io.primacy.postgres.PostgresServer;
import io.primacy.testing.JavaCommand;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** How much longer a Spring Boot application takes to start if it elects a leader. */
final class ApplicationStart extends Measurement {

  private static final int ROUNDS = 40; // The difference varies by over 100 ms between rounds.
  private static final int ROUNDS_QUICK = 3;
  private static final String START = "start";
  private static final String MORE = "more than without Primacy";

  private static final Path APPLICATION =
      Path.of(System.getProperty("primacy.root", ""), "tests", "spring-application", "target");

  /** Whether Primacy is on the application's class path. */
  private enum Variant {
    WITHOUT("without Primacy", "ApplicationReadyEvent"),
    WITH("Primacy", "Granted");

    private final String title;
    private final String lastEvent;

    Variant(String title, String lastEvent) {
      this.title = title;
      this.lastEvent = lastEvent;
    }

    boolean contains(Path library) {
      return this == WITH || !library.getFileName().toString().startsWith("primacy-");
    }
  }

  ApplicationStart() {
    super("start", "Start of a Spring Boot application");
  }

  @Override
  String about() {
    return """
    The application of the Spring Boot quick start, \
    which also reads its database at start-up, with Java's \
    default options. The time runs from the start of the process until the application is \
    ready, or with Primacy until its first leadership, for which it creates its tables. Each \
    start has a new process and a database without those tables. The difference comes from \
    loading about 1,250 more classes, from Spring's analysis of the beans and its proxy for \
    `@LeaderOnly`, and from connecting, creating the tables and claiming the election.\
    """;
  }

  @Override
  List<Comparison> comparisons(boolean quick) {
    Row primacy = Row.primacy(TimedLibrary.DEFAULT_TIMEOUT);
    return List.of(
        Comparison.of("Start", START, primacy, Row.rival(Variant.WITHOUT.title, Lease.NONE)),
        Comparison.of("Difference within a pair of starts", MORE, primacy));
  }

  @Override
  List<Figure> run(boolean quick, Progress progress) throws Exception {
    int rounds = quick ? ROUNDS_QUICK : ROUNDS;
    Path log = ScratchFolders.create().resolve("application.log");
    Samples samples = new Samples();
    try (PostgresServer server = PostgresServer.start()) {
      start(Variant.WITH, server, log); // Warms up the operating system's file cache.
      for (int round = 0; round < rounds; round++) {
        progress.at(round, rounds, START);
        double more = 0;
        for (Variant variant : Steps.order(round, List.of(Variant.values()))) {
          double time = start(variant, server, log);
          more += variant == Variant.WITH ? time : -time;
          samples.add(variant.title, START, "ms", time);
        }
        samples.add(Variant.WITH.title, MORE, "ms", more);
      }
    }
    return samples.figures();
  }

  /** Returns the milliseconds until the last event. */
  private static double start(Variant variant, PostgresServer server, Path log)
      throws IOException, SQLException {
    try (Connection connection = server.dataSource().getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute("drop schema if exists primacy cascade");
    }
    ProcessBuilder application =
        application("io.primacy.application.Payments", variant::contains, server)
            .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()));
    long begun = System.nanoTime();
    Process process = application.start();
    try (BufferedReader lines = process.inputReader()) {
      List<String> output = new ArrayList<>();
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        output.add(line);
        if (line.startsWith(variant.lastEvent + " ")) {
          return (Long.parseLong(line.substring(line.indexOf(' ') + 1)) - begun) / 1e6;
        }
      }
      Files.write(log, output);
      throw new IllegalStateException(
          "The application exited before " + variant.lastEvent + "; see " + log);
    } finally {
      process.destroyForcibly().onExit().join();
    }
  }

  /** The command that starts one of the applications in tests/spring-application. */
  static ProcessBuilder application(
      String program, Predicate<Path> libraries, PostgresServer server, String... arguments)
      throws IOException {
    return JavaCommand.of(program)
        .classPath(classPath(libraries))
        .arguments("--spring.application.name=payments")
        .arguments("--spring.datasource.url=" + server.url())
        .arguments(arguments)
        .toProcessBuilder();
  }

  private static String classPath(Predicate<Path> wanted) throws IOException {
    try (Stream<Path> libraries = Files.list(APPLICATION.resolve("dist/lib"))) {
      return Stream.concat(Stream.of(APPLICATION.resolve("classes")), libraries.filter(wanted))
          .map(Path::toString)
          .collect(Collectors.joining(File.pathSeparator));
    }
  }
}
