package synod.teaching.sandbox;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import synod.cli.io.AddedCommand;
import synod.cli.io.CommandFailedException;
import synod.platform.text.ByteOrderMark;

/** {@code synod playback}: serves the live page with data from a recording instead of a cluster. */
@Command(
    name = "playback",
    mixinStandardHelpOptions = true,
    description = "Replay a recorded run in a browser, without a cluster.")
public final class PlaybackCommand implements AddedCommand {
  /** The first line of a recording, as recorder.js writes it. */
  private static final String HEADER = "{\"synodRecording\":1}";

  private static final String ADVICE =
      "; to make a recording, press Record at the top of a cluster's page";

  @Parameters(paramLabel = "FILE", description = "A recording saved from the live page.")
  private Path file;

  @Override
  public Integer call() throws IOException, InterruptedException {
    try (PageServer server = serve(file)) {
      server.serveUntilEnded("");
    }
    return 0;
  }

  /**
   * Starts a server for a page that replays the given recording.
   *
   * @throws CommandFailedException if the file is not a recording
   */
  public static PageServer serve(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      String start = new String(in.readNBytes(2 * HEADER.length()), UTF_8);
      if (!ByteOrderMark.strip(start).startsWith(HEADER)) {
        throw new CommandFailedException(file + " is not a recording" + ADVICE);
      }
    } catch (IOException e) {
      throw new CommandFailedException(file + " is not a readable file" + ADVICE, e);
    }
    return new PageServer(
        Map.of("/", "/page/index.html", "/page/main.js", "/page/playback.js"),
        query -> Files.newInputStream(file));
  }
}
