package io.primacy.testing;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;

/** Observes {@code FileChannel.force} with the flight recorder, which takes a second to start. */
public final class Syncs {

  /** Code that writes files. */
  public interface Action {
    void run() throws Exception;
  }

  private Syncs() {}

  /** Returns the files and directories that any thread syncs during an action, in that order. */
  public static List<Path> during(Action action) throws Exception {
    Path events = Files.createTempFile("syncs", ".jfr");
    try (Recording recording = new Recording()) {
      recording.enable("jdk.FileForce").withoutThreshold();
      recording.start();
      action.run();
      recording.stop();
      recording.dump(events);
      return RecordingFile.readAllEvents(events).stream()
          .sorted(Comparator.comparing(RecordedEvent::getStartTime))
          .map(event -> Path.of(event.getString("path")))
          .toList();
    } finally {
      Files.delete(events);
    }
  }
}
