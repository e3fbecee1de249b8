package synod.teaching.browser;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.logging.Level;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.By;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;

/** Tests the page's start, its connection, its layout and its accessibility. */
abstract class LayoutChecks extends LivePageFixture {

  private static final String RUN_AXE =
      """
      ;const done = arguments[0];
      axe.run(document).then(found => done(JSON.stringify(found.violations.map(one =>
          one.id + ': ' + one.nodes.map(node => node.target + ' ' + node.failureSummary).join('; ')))));
      """;

  @Test
  void itLoadsWithoutErrorsAndSaysWhoLeadsAndWhyItIsAvailable() {
    // Other tests stop nodes. Wait for the recovery, and discard the requests that failed until
    // then.
    open("n1");
    browser.driver().get("about:blank");
    takeBrowserLog();

    open("n1");
    browser.await(
        "summary",
        "The cluster is available\\. n[123] leads, and all 3 acceptors are up. The cluster can tolerate 1 failure",
        TIMEOUT);
    assertThat(takeBrowserLog()).noneMatch(entry -> entry.getLevel().equals(Level.SEVERE));
  }

  @Test
  void aLongStatusIsNotCutOff() {
    open("n1");

    Object hiddenPixels =
        browser
            .driver()
            .executeScript(
                """
                const reason = document.getElementById('reason');
                reason.textContent = 'There is no current report from n3. '.repeat(20);
                return reason.scrollHeight - reason.clientHeight;
                """);

    assertThat(hiddenPixels).isEqualTo(0L);
  }

  @Test
  void aPhoneShowsThePictureWithTheSliderAndNoLabelCoversTheStatus() {
    open("n1");
    browser.size(390, 664);
    try {
      browser.id("play").click();
      Object overlaps =
          browser
              .driver()
              .executeScript(
                  """
                  scrollTo(0, 0);
                  const box = (id) => document.getElementById(id).getBoundingClientRect();
                  const labels = [...document.querySelectorAll('.node p')];
                  labels.forEach((label) => { label.firstChild.textContent = 'Leader, acceptor down (10 s)'; });
                  const lowest = Math.max(...labels.map((label) => label.getBoundingClientRect().bottom));
                  return [lowest > box('summary').top, box('picture').bottom > box('player').top, box('position').bottom > innerHeight];
                  """);
      assertThat(overlaps).isEqualTo(List.of(false, false, false));

      // WebDriver's own click would scroll.
      browser.evaluate("document.getElementById('election').click()");
      assertThat(browser.evaluate("[scrollY, document.activeElement.id]"))
          .isEqualTo(List.of(0L, "position"));
    } finally {
      browser.size(1280, 900);
    }
  }

  @Test
  void aLaptopShowsThePromisesAndTheLastSlotsBesideThePicture() {
    open("n1");
    browser.leave();
    browser.size(1366, 650);
    try {
      browser.id("write").click();
      browser.await("strip", "PUT\\sslow.motion[a-z ]*voted[a-z ]*voted", TIMEOUT);
      browser.await("picture", "(promised [\\d:]+\\.n\\d.*){3}", TIMEOUT);
      browser.await(
          "['#picture', '.summary #strip', '#player'].map((each) => document.querySelector(each).getBoundingClientRect()).every((box) => box.height > 0 && box.bottom + scrollY <= innerHeight)",
          TIMEOUT);
      assertThat(top("timeline")).isLessThan(top("rate-plot"));

      browser.driver().findElement(By.cssSelector(".slot:last-child")).click();
      browser.await("document.querySelector('.paxos:not([hidden]) #strip')", TIMEOUT);
      browser.await("motion-note", "Slot \\d", TIMEOUT);
    } finally {
      browser.leave();
      browser.size(1280, 900);
    }
  }

  @Test
  @Tag("nightly")
  void theDiagramNeedsNoScrollingAndAPhoneShowsThePictureFirst() {
    open("n1");
    show("Paxos");
    browser.id("follow").click();
    browser.await("steps", "is chosen", TIMEOUT);
    assertThat(top("diagram")).isLessThan(600);

    show("Cluster");
    browser.size(390, 900);
    try {
      browser.await("innerWidth < 760 && !document.getElementById('picture').hidden", TIMEOUT);
      assertThat(List.of(top("picture"), top("verdict"), top("write"), top("log"))).isSorted();
    } finally {
      browser.size(1280, 900);
    }
  }

  @Test
  @Tag("nightly")
  void aHiddenTabClosesItsStreamAndResumesWhereItWas() throws Exception {
    open("n1");
    browser.setVisible(false);
    browser.await(
        "performance.getEntriesByType('resource').some(one => one.name.endsWith('/v1/events'))",
        TIMEOUT);
    send("POST", "n3", "/v1/chaos/kill", "{\"role\":\"acceptor\",\"downtime\":\"2s\"}");
    browser.setVisible(true);
    browser.await("connection", "live, from n1", TIMEOUT);
    browser.await("news", "acceptor of n3 stopped", TIMEOUT);
    browser.await(role("n3", "acceptor") + " === 'up'", TIMEOUT);
  }

  @Test
  void everybodyCanUseItInLightOnAWideScreenAndInDarkOnANarrowOne() throws Exception {
    assertAccessible("light", 1280);
    assertAccessible("dark", 390);
  }

  @Test
  @Tag("nightly")
  void everybodyCanUseItInDarkOnAWideScreenAndInLightOnANarrowOne() throws Exception {
    assertAccessible("dark", 1280);
    assertAccessible("light", 390);
  }

  private static void assertAccessible(String scheme, int width) throws IOException {
    open("n1");
    browser.colours(scheme);
    browser.size(width, 900);
    for (String view : List.of("Cluster", "Paxos", "Members", "Keys", "Locks", "Usage")) {
      show(view);
      String place = view + ", " + scheme + " at " + width;
      Object violations = browser.driver().executeAsyncScript(axe() + RUN_AXE);
      assertThat(violations).asString().as(place).isEqualTo("[]");
      Object overflow =
          browser
              .driver()
              .executeScript("return document.documentElement.scrollWidth > innerWidth");
      assertThat(overflow).as("wider than the screen: " + place).isEqualTo(false);
    }
    browser.size(1280, 900);
  }

  private static String axe() throws IOException {
    try (InputStream script = LayoutChecks.class.getResourceAsStream("/axe.min.js")) {
      return new String(script.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  /** Returns the entries that the browser has logged since the previous call. */
  private static List<LogEntry> takeBrowserLog() {
    return browser.driver().manage().logs().get(LogType.BROWSER).getAll();
  }
}
