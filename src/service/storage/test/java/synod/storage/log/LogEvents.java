package synod.storage.log;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;

/** Observes with the flight recorder what reaches the files of a log. */
final class LogEvents {
  private static final String READ = "jdk.FileRead";

  private LogEvents() {}

  /** Runs the work, and returns its writes and syncs of log files in the order of their start. */
  static List<RecordedEvent> record(Path directory, Runnable work) throws IOException {
    return recordAll(directory, work).stream()
        .filter(event -> String.valueOf(event.getString("path")).contains(".log"))
        .toList();
  }

  /** Runs the work, and returns the files and directories that it has synced. */
  static List<Path> synced(Path directory, Runnable work) throws IOException {
    return recordAll(directory, work).stream()
        .filter(event -> event.getEventType().getName().equals("jdk.FileForce"))
        .map(event -> Path.of(event.getString("path")))
        .toList();
  }

  private static List<RecordedEvent> recordAll(Path directory, Runnable work) throws IOException {
    Path events = directory.resolve("events.jfr");
    try (Recording recording = new Recording()) {
      recording.enable("jdk.FileForce").withoutThreshold();
      recording.enable("jdk.FileWrite").withoutThreshold();
      // JDK 25 records a write at a position only if reads are recorded too.
      recording.enable(READ).withoutThreshold();
      recording.start();
      work.run();
      recording.stop();
      recording.dump(events);
    }
    return RecordingFile.readAllEvents(events).stream()
        .filter(event -> !event.getEventType().getName().equals(READ))
        .sorted(Comparator.comparing(RecordedEvent::getStartTime))
        .toList();
  }
}
