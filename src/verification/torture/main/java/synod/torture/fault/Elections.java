package synod.torture.fault;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import synod.cli.io.CommandFailedException;
import synod.platform.concurrent.Causes;

/**
 * Scans the nodes' logs for successful leader elections. This class follows the logs as they grow
 * instead of comparing timestamps, because faults change the nodes' clocks. Not thread-safe.
 */
final class Elections {
  private static final String WON = " leads at ballot ";

  private final Map<Path, Long> positions = new HashMap<>();

  /** Returns the log line of each successful election since the previous call. */
  List<String> readNew(Collection<Path> logs) {
    List<String> won = new ArrayList<>();
    for (Path log : logs) {
      try (InputStream in = Files.newInputStream(log)) {
        in.skipNBytes(positions.getOrDefault(log, 0L));
        String text = new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
        String complete = text.substring(0, text.lastIndexOf('\n') + 1);
        positions.merge(log, (long) complete.length(), Long::sum);
        complete.lines().filter(line -> line.contains(WON)).forEach(won::add);
      } catch (IOException e) {
        throw new CommandFailedException(log + " cannot be read: " + Causes.message(e), e);
      }
    }
    return won;
  }
}
