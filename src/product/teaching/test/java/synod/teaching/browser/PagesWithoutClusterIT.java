package synod.teaching.browser;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import synod.cli.local.LocalCluster;
import synod.cli.local.LocalNode;
import synod.cli.local.NodeLauncher;
import synod.node.config.Ports;
import synod.teaching.sandbox.PageServer;
import synod.teaching.sandbox.PlaybackCommand;
import synod.teaching.sandbox.SandboxPage;
import synod.testsupport.PackagedNodes;

/** Tests the sandbox and playback pages in a real browser. */
@Tag("browser")
@Timeout(120)
class PagesWithoutClusterIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  @TempDir private static Path directory;
  private static Browser browser;

  @BeforeAll
  static void start() {
    Assumptions.assumeTrue(Browser.isInstalled(), "no Chromium");
    browser = new Browser(directory.resolve("profile"), 1280, 1400);
  }

  @AfterAll
  static void stop() {
    if (browser != null) {
      browser.close();
    }
  }

  @Test
  void eachBrokenRuleLosesAWriteInTheLastStepAndTheKeptRuleDoesNot() throws Exception {
    try (PageServer server = SandboxPage.serve()) {
      browser.driver().get(server.url());
      for (String rule : List.of("memory", "promise", "value", "majority")) {
        browser.click("[value=" + rule + "]");
        browser.await("caption", "Press the button", TIMEOUT);
        browser.click("#stepper :nth-last-child(2)");
        assertThat(browser.text("broken")).as(rule).contains("Nothing is lost", "Acknowledged: w1");
        browser.click("#play");
        assertThat(browser.text("broken")).as(rule).contains("Lost: w1", "A reader finds: w2.");
        assertThat(browser.text("kept")).as(rule).contains("Nothing is lost");
        assertThat(browser.id("why").isDisplayed()).isTrue();
      }
      browser.id("schedule").sendKeys(", D", Keys.ENTER);
      browser.await("error", "\"D\" is not a step", TIMEOUT);
    }
  }

  @Test
  void oneOwnScheduleIsCaptionedAndSurvivesAChangeOfTheRule() throws Exception {
    try (PageServer server = SandboxPage.serve()) {
      browser.driver().get(server.url());
      browser.await("stepper", "B restarts", TIMEOUT);
      browser.fill("schedule", "p leads A B, B wiped" + Keys.ENTER);
      browser.await("stepper", "B wiped$", TIMEOUT);
      browser.click("#stepper :last-child");
      assertThat(browser.text("caption")).contains("B loses its disk");

      browser.click("[value=majority]");

      browser.await("instead", "One acceptor is enough", TIMEOUT);
      assertThat(browser.id("schedule").getDomProperty("value")).isEqualTo("p leads A B, B wiped");
    }
  }

  @Test
  void aRecordedRunIsPlayedForwardsAndBackwardsWhenItsClusterIsGone() throws Exception {
    PackagedNodes.use();
    LocalCluster cluster =
        LocalCluster.create(directory.resolve("c"), Ports.free(1), "", NodeLauncher.BESIDE_OTHERS);
    Path recording;
    try {
      cluster.start(Duration.ofSeconds(100), System.out::println);
      recording = recordAStoppedAcceptor(cluster.node("n1"));
    } finally {
      cluster.nodes().forEach(LocalNode::kill);
    }

    try (PageServer server = PlaybackCommand.serve(recording)) {
      browser.driver().get(server.url());
      browser.await("news", "acceptor of n1 stopped", TIMEOUT);
      browser.await("play", "Play", TIMEOUT);
      assertThat(browser.driver().findElements(By.cssSelector(".role:enabled, .node :enabled")))
          .isEmpty();
      browser.id("position").sendKeys(Keys.HOME);
      browser.await("news", "^(?!.*stopped)", TIMEOUT);
      assertThat(browser.text("votes")).contains("1 of 1 can vote");
    }

    Files.writeString(recording, "{\"event\":{\"ki", StandardOpenOption.APPEND);
    try (PageServer server = PlaybackCommand.serve(recording)) {
      browser.driver().get(server.url());
      browser.await("record-note", "cut off in line \\d+", TIMEOUT);
      browser.await("summary", "n1 leads", TIMEOUT);

      Files.writeString(recording, "\n{}\n", StandardOpenOption.APPEND);
      browser.driver().navigate().refresh();
      browser.await("summary", "cannot be played: line \\d+ is damaged", TIMEOUT);
    }
  }

  private static Path recordAStoppedAcceptor(LocalNode node) {
    browser.downloadTo(directory);
    browser.driver().get(node.url() + "/");
    browser.await("summary", "n1 leads", TIMEOUT);
    browser.click("#record");
    browser.await("record-note", "Recording", TIMEOUT);
    browser.click("[aria-label='Stop the acceptor of n1']");
    browser.await("record-note", "Stopped roles: 1", TIMEOUT);
    browser.click("#record");
    Path file = directory.resolve(browser.text("record-note").replaceAll(".*/", ""));
    browser.await("the download", () -> file.toFile().length() > 0, TIMEOUT);
    return file;
  }
}
