package synod.teaching.browser;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Records one section of a page as an animated GIF that plays at the real speed. Needs FFmpeg. */
final class Film {
  private static final long BYTES_MAX = 2_000_000;

  /** All frames need the same size, although the section grows with its text. */
  private static final int HEIGHT = 563;

  private static final String FILTER =
      "fps=10,split[a][b];[a]palettegen=max_colors=128[p];[b][p]paletteuse=dither=none:diff_mode=rectangle";

  private final Browser browser;
  private final String section;
  private final Path directory;
  private final List<Long> takenNanos = new ArrayList<>();

  /**
   * @param section the ID of an element of the section
   * @param directory receives the frames
   */
  Film(Browser browser, String section, Path directory) {
    this.browser = browser;
    this.section = section;
    this.directory = directory;
  }

  /** Records until the page's summary matches a regular expression, and then for a further time. */
  void record(String summary, Duration further, Duration timeout) {
    browser.await(
        summary,
        () -> {
          frame();
          return browser.text("summary").matches("(?s).*" + summary + ".*");
        },
        timeout);
    for (long end = System.nanoTime() + further.toNanos(); System.nanoTime() - end < 0; ) {
      frame();
    }
  }

  private void frame() {
    browser.screenshot(directory.resolve(takenNanos.size() + ".png"), section, HEIGHT);
    takenNanos.add(System.nanoTime());
  }

  void save(Path file) throws IOException, InterruptedException {
    List<String> lines = new ArrayList<>();
    for (int i = 0; i + 1 < takenNanos.size(); i++) {
      double seconds = (takenNanos.get(i + 1) - takenNanos.get(i)) / 1e9;
      lines.add(String.format(Locale.ROOT, "file %d.png%nduration %.3f", i, seconds));
    }
    Path list = Files.write(directory.resolve("frames.txt"), lines);
    ProcessBuilder ffmpeg = new ProcessBuilder("ffmpeg -y -v error -f concat -i".split(" "));
    ffmpeg.command().addAll(List.of(list.toString(), "-vf", FILTER, file.toString()));
    if (ffmpeg.inheritIO().start().waitFor() != 0) {
      throw new IOException("ffmpeg could not write " + file);
    } else if (Files.size(file) > BYTES_MAX) {
      throw new IOException(file + " has more than " + BYTES_MAX + " bytes");
    }
  }
}
