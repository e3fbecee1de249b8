package synod.teaching.demo;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import synod.cli.io.CommandFailedException;
import synod.platform.concurrent.Causes;

/** Reads the journals that the {@link DemoNode} processes are writing. Not thread-safe. */
final class NodeEventReader {
  private final Path directory;
  private final List<String> nodes;

  /** The number of bytes of each node's journal that have been passed on. */
  private final Map<String, Long> positions = new HashMap<>();

  NodeEventReader(Path directory, List<String> nodes) {
    this.directory = directory;
    this.nodes = nodes;
  }

  static Path file(Path directory, String node) {
    return directory.resolve(node + "-events.jsonl");
  }

  /** Passes on the complete lines that have been written since the last call. */
  void readInto(CausalOrder order) {
    for (String node : nodes) {
      Path file = file(directory, node);
      try (InputStream journal = Files.newInputStream(file)) {
        journal.skipNBytes(positions.getOrDefault(node, 0L));
        byte[] news = journal.readAllBytes();
        int end = news.length;
        while (end > 0 && news[end - 1] != '\n') {
          end--;
        }
        positions.merge(node, (long) end, Long::sum);
        for (String line : new String(news, 0, end, UTF_8).lines().toList()) {
          if (line.startsWith("{")) {
            order.add(Observed.parse(line));
          } else {
            order.advance(node, Long.parseLong(line));
          }
        }
      } catch (IOException e) {
        throw new CommandFailedException("cannot read " + file + ": " + Causes.message(e), e);
      }
    }
  }
}
