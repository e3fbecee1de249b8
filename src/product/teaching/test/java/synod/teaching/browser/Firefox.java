package synod.teaching.browser;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.openqa.selenium.ImmutableCapabilities;
import org.openqa.selenium.net.PortProber;
import org.openqa.selenium.remote.RemoteWebDriver;

/**
 * A headless Firefox, as packaged by Debian, with a new profile. Its driver must be on the PATH.
 */
final class Firefox extends Tab {
  private static final Path FIREFOX = Path.of("/usr/bin/firefox-esr");
  private static final Duration START = Duration.ofSeconds(20);

  private final Process geckodriver;
  private final RemoteWebDriver driver;

  static boolean isInstalled() {
    return Files.isExecutable(FIREFOX) && findDriver().isPresent();
  }

  private static Optional<Path> findDriver() {
    return Stream.of(System.getenv("PATH").split(File.pathSeparator))
        .map(directory -> Path.of(directory, "geckodriver"))
        .filter(Files::isExecutable)
        .findFirst();
  }

  /**
   * @param directory receives the profile and the driver's log
   */
  Firefox(Path directory, int width, int height) throws IOException {
    int port = PortProber.findFreePort();
    Files.createDirectories(directory);
    geckodriver =
        new ProcessBuilder(
                findDriver().orElseThrow().toString(),
                "--port=" + port,
                "--websocket-port=0",
                "--profile-root=" + directory)
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("geckodriver.log").toFile())
            .start();
    List<String> arguments = List.of("-headless", "--width=" + width, "--height=" + height);
    try {
      PortProber.waitForPortUp(port, (int) START.toSeconds(), TimeUnit.SECONDS);
      driver =
          new RemoteWebDriver(
              URI.create("http://127.0.0.1:" + port).toURL(),
              new ImmutableCapabilities(
                  "acceptInsecureCerts",
                  true,
                  "moz:firefoxOptions",
                  Map.of("binary", FIREFOX.toString(), "args", arguments)),
              false);
    } catch (IOException | RuntimeException e) {
      geckodriver.destroy();
      throw e;
    }
  }

  @Override
  public RemoteWebDriver driver() {
    return driver;
  }

  @Override
  public void close() {
    try {
      driver.quit();
    } finally {
      geckodriver.destroy();
    }
  }
}
