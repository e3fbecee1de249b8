package synod.teaching.browser;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.logging.LogType;
import org.openqa.selenium.logging.LoggingPreferences;

/**
 * A headless Chromium, as packaged by Debian, with a new profile. When run as root, Chromium raises
 * its priority (nice -8) and gets six times the CPU share of the nodes on the same machine. The
 * starved nodes then lose contact with each other, so this class prevents the priority change.
 */
public final class Browser extends Tab {
  private static final Path CHROMIUM = Path.of("/usr/bin/chromium");
  private static final Path DRIVER = Path.of("/usr/bin/chromedriver");

  /** Margin of the page around its sections, in pixels. */
  private static final long MARGIN = 8;

  private static final String SECTION =
      "return document.getElementById('%s').closest('section').getBoundingClientRect()";

  private final ChromeDriverService service;
  private final ChromeDriver driver;

  /** Whether Chromium is installed on this machine. */
  public static boolean isInstalled() {
    return Files.isExecutable(CHROMIUM) && Files.isExecutable(DRIVER);
  }

  public Browser(Path profile, int width, int height) {
    this(profile, width, height, List.of());
  }

  /**
   * @param wrapper a command that runs the browser; the browser's own command is appended to it
   */
  public Browser(Path profile, int width, int height, List<String> wrapper) {
    service =
        new ChromeDriverService.Builder()
            .usingDriverExecutable(DRIVER.toFile())
            .usingAnyFreePort()
            .build();
    ChromeOptions options = new ChromeOptions();
    options.setBinary(launcher(profile, wrapper).toFile());
    options.addArguments(
        "--headless=new",
        "--no-sandbox",
        "--disable-gpu",
        "--disable-quic",
        "--no-first-run",
        "--disable-background-networking",
        "--disable-component-update",
        "--disable-sync",
        "--disable-dev-shm-usage",
        "--user-data-dir=" + profile);
    options.setAcceptInsecureCerts(true);
    LoggingPreferences logs = new LoggingPreferences();
    logs.enable(LogType.BROWSER, java.util.logging.Level.ALL);
    options.setCapability("goog:loggingPrefs", logs);
    driver = new ChromeDriver(service, options);
    size(width, height);
  }

  /**
   * Creates a script that starts the browser, because the driver accepts only a single executable.
   */
  private static Path launcher(Path profile, List<String> wrapper) {
    String command = String.join(" ", wrapper);
    String script =
        """
        #!/bin/sh
        if [ "$(id -u)" = 0 ]; then
          exec setpriv --bounding-set=-sys_nice --inh-caps=-sys_nice %1$s %2$s "$@"
        fi
        exec %1$s %2$s "$@"
        """
            .formatted(command, CHROMIUM);
    try {
      Path file = Files.createDirectories(profile).resolveSibling(profile.getFileName() + ".sh");
      Files.writeString(file, script);
      Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
      return file;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public ChromeDriver driver() {
    return driver;
  }

  /** Sets the viewport size. The viewport may be narrower than the minimum window width. */
  public void size(int width, int height) {
    driver.executeCdpCommand(
        "Emulation.setDeviceMetricsOverride",
        Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
  }

  /**
   * Sets the preferred colour scheme.
   *
   * @param scheme "light" or "dark"
   */
  public void colours(String scheme) {
    driver.executeCdpCommand(
        "Emulation.setEmulatedMedia",
        Map.of(
            "features",
            List.of(
                Map.of("name", "prefers-color-scheme", "value", scheme),
                Map.of("name", "prefers-reduced-motion", "value", "reduce"))));
  }

  /** Undoes the preferences of {@link #colours}, so that the page animates its messages. */
  public void allowMotion() {
    driver.executeCdpCommand("Emulation.setEmulatedMedia", Map.of("features", List.of()));
  }

  /** Moves the mouse to an empty corner. */
  public void leave() {
    driver.executeCdpCommand(
        "Input.dispatchMouseEvent", Map.of("type", "mouseMoved", "x", 0, "y", 0));
  }

  /** Fails the requests whose URLs match any of the patterns, and no others. */
  public void block(String... patterns) {
    driver.executeCdpCommand("Network.enable", Map.of());
    driver.executeCdpCommand("Network.setBlockedURLs", Map.of("urls", List.of(patterns)));
  }

  /** Saves the page's downloads in a directory. */
  public void downloadTo(Path directory) {
    driver.executeCdpCommand(
        "Browser.setDownloadBehavior",
        Map.of("behavior", "allow", "downloadPath", directory.toString()));
  }

  /**
   * Takes a screenshot from the section that contains {@code first} to the section that contains
   * {@code last}. The window must be at least as tall as the page.
   */
  public void screenshot(Path file, String first, String last) {
    long top = edge(SECTION.formatted(first) + ".top");
    long bottom = edge(SECTION.formatted(last) + ".bottom");
    capture(file, Math.max(0, top - MARGIN), bottom + MARGIN);
  }

  /** Takes a screenshot of a fixed height, from the section that contains {@code first}. */
  public void screenshot(Path file, String first, long height) {
    long top = Math.max(0, edge(SECTION.formatted(first) + ".top") - MARGIN);
    capture(file, top, top + height);
  }

  /** Takes a screenshot of the whole page, provided that the window is tall enough. */
  public void screenshot(Path file) {
    capture(file, 0, edge("return document.documentElement.getBoundingClientRect().height"));
  }

  /**
   * Evaluates a script that returns a distance from the top of the page, in pixels. The whole page
   * must be visible.
   */
  private long edge(String script) {
    return ((Number) driver.executeScript(script)).longValue();
  }

  private void capture(Path file, long top, long bottom) {
    Object width = driver.executeScript("return innerWidth");
    Map<String, Object> picture =
        driver.executeCdpCommand(
            "Page.captureScreenshot",
            Map.of(
                "clip",
                Map.of("x", 0, "y", top, "width", width, "height", bottom - top, "scale", 1)));
    try {
      Files.write(file, Base64.getDecoder().decode((String) picture.get("data")));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    driver.quit();
    service.stop();
  }
}
