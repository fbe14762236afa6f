package io.primacy.lab;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.primacy.lab.cluster.Cluster;
import io.primacy.lab.cluster.Timeline;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Saves the evidence of a failed test in its output. Keeping the cluster's files is not enough,
 * because {@code ./mvnw} deletes the tests' temporary directory.
 */
public final class ClusterLogs {

  private ClusterLogs() {}

  /** Prints the timeline without the accepted appends, and the log of each process. */
  public static void print(Cluster cluster) throws IOException {
    cluster.timeline().events().stream()
        .filter(event -> !isAcceptedAppend(event))
        .forEach(System.out::println);
    try (DirectoryStream<Path> logs = Files.newDirectoryStream(cluster.directory(), "*.log")) {
      for (Path log : logs) {
        System.out.println("== " + log.getFileName());
        System.out.println(new String(Files.readAllBytes(log), UTF_8));
      }
    }
  }

  private static boolean isAcceptedAppend(Timeline.Event event) {
    return event instanceof Timeline.Accepted
        || (event instanceof Timeline.NodeEvent printed && printed.name().equals("appended"));
  }
}
