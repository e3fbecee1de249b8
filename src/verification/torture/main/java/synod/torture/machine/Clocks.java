package synod.torture.machine;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import synod.cli.io.CommandFailedException;
import synod.storage.file.DurableFiles;

/**
 * Gives each node its own wall clock through libfaketime. A clock can be set while its node is
 * running. Only the wall clock changes; the monotonic clock is unaffected.
 */
public final class Clocks {
  private static final String LIBRARY = "libfaketimeMT.so.1";

  private final String library;
  private final Path directory;

  /** The offset of each node's clock from the correct time, in seconds. */
  private final Map<String, Long> ahead = new HashMap<>();

  /**
   * Creates the clocks, all showing the correct time.
   *
   * @param directory the directory for the files that set the clocks
   * @throws CommandFailedException with the reason why clocks cannot be set
   */
  Clocks(Path directory, List<String> nodes) {
    String absent = "libfaketime is not installed (Debian: apt install libfaketime)";
    this.library = find().orElseThrow(() -> new CommandFailedException(absent));
    this.directory = directory;
    Shell.files(directory + " cannot be created", () -> Files.createDirectories(directory));
    nodes.forEach(node -> set(node, 0));
    requireUnchangedWaits();
  }

  private static Optional<String> find() {
    Path libraries = Path.of("/usr/lib");
    try (Stream<Path> places = Files.list(libraries)) {
      return Stream.concat(Stream.of(libraries), places)
          .map(place -> place.resolve("faketime").resolve(LIBRARY))
          .filter(Files::isReadable)
          .map(Path::toString)
          .findFirst();
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** The command prefix that makes a process use a node's clock. */
  List<String> commandPrefix(String node) {
    return List.of(
        "env",
        "LD_PRELOAD=" + library,
        "FAKETIME_TIMESTAMP_FILE=" + directory.resolve(node),
        // Cache the offset for one second. Otherwise, every clock read would read the offset file.
        "FAKETIME_CACHE_DURATION=1",
        "FAKETIME_DONT_FAKE_MONOTONIC=1",
        // Override libfaketime's default for this setting, which makes timed waits in a JVM return
        // immediately.
        "FAKETIME_FORCE_MONOTONIC_FIX=0",
        "NO_FAKE_STAT=1");
  }

  /** Sets a node's clock offset. The change takes effect within about a second. */
  public void set(String node, long secondsAhead) {
    String offset = (secondsAhead < 0 ? "" : "+") + secondsAhead + "\n";
    Shell.files(
        "the clock of " + node + " cannot be set",
        () -> DurableFiles.replace(directory.resolve(node), offset));
    ahead.put(node, secondsAhead);
  }

  /** The offset that was last set for a node's clock; negative if the clock is behind. */
  public long secondsAhead(String node) {
    return requireNonNull(ahead.get(node));
  }

  /**
   * Checks that changing the clock does not affect timed waits in a JVM. If timed waits were
   * affected, the clock faults would prove nothing about Synod.
   */
  private void requireUnchangedWaits() {
    String probe = "probe";
    set(probe, ClockProbe.SECONDS_AHEAD);
    List<String> java =
        List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path"),
            ClockProbe.class.getName(),
            Long.toString(System.currentTimeMillis()));
    String output = Shell.run(Stream.concat(commandPrefix(probe).stream(), java.stream()).toList());
    if (output.lines().noneMatch(ClockProbe.FINE::equals)) {
      throw new CommandFailedException(
          "libfaketime doesn't work here: " + output.replace("\n", "; "));
    }
  }
}
