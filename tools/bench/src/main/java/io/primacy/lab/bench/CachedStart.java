package io.primacy.lab.bench;

import io.primacy.lab.bench.report.Comparison;
import io.primacy.lab.bench.report.Comparison.Row;
import io.primacy.lab.bench.report.Lease;
import io.primacy.lab.bench.report.Result.Figure;
import io.primacy.testing.JavaCommand;
import io.primacy.testing.Processes;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The processor time that a small application needs to lead, with and without an AOT cache. */
final class CachedStart extends Measurement {

  private static final int ROUNDS = 15;
  private static final int ROUNDS_QUICK = 2;
  private static final String PLAIN = "without a cache";
  private static final String CACHED = "with a cache";

  /** What such an application would have. Each further jar slows down the search for a class. */
  private static final Pattern LIBRARIES =
      Pattern.compile(
          "(primacy-(bench|election-api|election-zookeeper)|curator|zookeeper|netty|dnsjava"
              + "|commons-io|slf4j-api)-.*\\.jar");

  private record Variant(String library, Class<?> program, String quantity, List<String> options) {}

  CachedStart() {
    super("aot", "Start with an AOT cache");
  }

  @Override
  boolean needsQuietMachine() {
    return false;
  }

  @Override
  String about() {
    return """
    The processor time of all threads, from the start of a new process until it leads a new \
    election on a running ZooKeeper server. Each program does nothing else, and has Java's default \
    options. Its [AOT cache](../develop/aot-cache.md) comes from one training run of the same \
    program. The four variants take turns. The elapsed time is not shown, because other programs \
    disturb it much more than the processor time.\
    """;
  }

  @Override
  List<Comparison> comparisons(boolean quick) {
    Row primacy = Row.primacy(FirstLeadership.SESSION);
    Row latch = Row.rival("LeaderLatch", Lease.of(FirstLeadership.SESSION));
    return List.of(
        Comparison.of("Processor time without a cache", PLAIN, primacy, latch),
        Comparison.of("Processor time with a cache", CACHED, primacy, latch));
  }

  @Override
  List<Figure> run(boolean quick, Progress progress) throws Exception {
    int rounds = quick ? ROUNDS_QUICK : ROUNDS;
    Path folder = ScratchFolders.create();
    Samples samples = new Samples();
    try (ZooKeeperServer server = new ZooKeeperServer()) {
      List<Variant> variants = new ArrayList<>();
      variants.addAll(train("Primacy", FirstLeadership.WithPrimacy.class, server, folder));
      variants.addAll(train("LeaderLatch", FirstLeadership.WithLatch.class, server, folder));
      for (int round = 0; round < rounds; round++) {
        progress.at(round, rounds, "start");
        for (Variant variant : Steps.order(round, variants)) {
          double millis = start(variant.program, variant.options, server, folder);
          samples.add(variant.library, variant.quantity, "ms", millis);
        }
      }
    }
    return samples.figures();
  }

  /** Writes the program's cache, and returns the variants without and with it. */
  private static List<Variant> train(
      String library, Class<?> program, ZooKeeperServer server, Path folder) throws IOException {
    Path cache = folder.resolve(library + ".aot");
    start(program, List.of("-XX:AOTCacheOutput=" + cache), server, folder);
    // In this mode, Java fails if it cannot use the cache, instead of starting without it.
    List<String> cached = List.of("-XX:AOTCache=" + cache, "-XX:AOTMode=on");
    return List.of(
        new Variant(library, program, PLAIN, List.of()),
        new Variant(library, program, CACHED, cached));
  }

  /** Returns the milliseconds of processor time until the program has led. */
  private static double start(
      Class<?> program, List<String> options, ZooKeeperServer server, Path folder)
      throws IOException {
    Path log = Files.createTempFile(folder, "start", ".log");
    String namespace = "start" + System.nanoTime();
    Processes.run(
        JavaCommand.of(program)
            .classPath(classPath())
            .options(options)
            .arguments(server.connect(), namespace)
            .toList(),
        log);
    return Files.readAllLines(log).stream()
        .filter(line -> line.startsWith(FirstLeadership.PREFIX))
        .map(line -> Double.parseDouble(line.substring(FirstLeadership.PREFIX.length())))
        .findFirst()
        .orElseThrow(() -> new IOException("The program did not lead; see " + log));
  }

  private static String classPath() {
    return Pattern.compile(File.pathSeparator)
        .splitAsStream(System.getProperty("java.class.path"))
        .filter(entry -> LIBRARIES.matcher(new File(entry).getName()).matches())
        .collect(Collectors.joining(File.pathSeparator));
  }
}
