package synod.server.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.net.URLDecoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import synod.net.ServerFuzzTargets;
import synod.node.maintenance.AkkaFuzzTargets;
import synod.node.peer.channel.ChannelFuzzTargets;
import synod.storage.StoreFuzzTargets;
import synod.storage.backup.BackupFuzzTargets;
import synod.storage.snapshot.SnapshotFuzzTargets;
import synod.testsupport.FuzzTarget;
import synod.testsupport.Repository;

/**
 * The fuzz targets and their checked-in inputs. A target has one file with one percent-encoded
 * input on each line; lines that begin with {@code #} are comments.
 */
final class Corpus {
  /** The corpus directory, relative to the repository root. */
  static final Path DIRECTORY = Repository.path("src", "service", "server", "test", "fuzz");

  private Corpus() {}

  static List<FuzzTarget> targets(AkkaFuzzTargets akka) {
    return Stream.of(
            StoreFuzzTargets.ALL,
            ClientFuzzTargets.ALL,
            ChannelFuzzTargets.ALL,
            akka.all(),
            BackupFuzzTargets.ALL,
            SnapshotFuzzTargets.ALL,
            ServerFuzzTargets.ALL,
            HttpFuzzTargets.ALL,
            EtcdFuzzTargets.ALL)
        .flatMap(List::stream)
        .toList();
  }

  static Path file(FuzzTarget target) {
    return DIRECTORY.resolve(target.name() + ".txt");
  }

  static List<byte[]> inputs(FuzzTarget target) throws IOException {
    return Files.readAllLines(file(target)).stream()
        .filter(line -> !line.startsWith("#"))
        .map(line -> URLDecoder.decode(line, ISO_8859_1).getBytes(ISO_8859_1))
        .toList();
  }

  /** Encodes an input as a line of a corpus file. */
  static String line(byte[] input) {
    StringBuilder line = new StringBuilder();
    for (byte each : input) {
      boolean isPlain = each > ' ' && each < 127 && "%+#".indexOf(each) < 0;
      line.append(isPlain ? (char) each : "%" + HexFormat.of().toHexDigits(each));
    }
    return line.toString();
  }
}
