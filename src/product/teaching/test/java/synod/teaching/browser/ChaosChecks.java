package synod.teaching.browser;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import synod.cli.local.LocalNode;

/** Tests the controls that stop roles, and the page while nodes fail. */
abstract class ChaosChecks extends LivePageFixture {

  @Test
  void itShowsAStoppedAcceptorWithinASecondAndItsReturn() throws Exception {
    open("n1");
    send("POST", "n3", "/v1/chaos/kill", "{\"role\":\"acceptor\",\"downtime\":\"3s\"}");
    browser.await("picture", "n3(Leader, acceptor down|Acceptor down) .\\d", Duration.ofSeconds(1));
    browser.await(
        "summary",
        "is available.* 1 of 3 acceptors is down .n3.. One more failure will block writes",
        TIMEOUT);
    browser.await(role("n3", "acceptor") + " === 'up'", TIMEOUT);
  }

  @Test
  @Tag("nightly")
  void aLaptopShowsChaosTheStoppedAcceptorAndTheReplayAtOnce() throws Exception {
    open("n1");
    show("Paxos");
    browser.size(1366, 650);
    try {
      browser.await("chaos-state", "Random failures off", TIMEOUT);
      int top = browser.id("follow").getLocation().getY();
      send(
          "PUT",
          "n2",
          "/v1/chaos",
          "{\"roles\":[\"acceptor\"],\"meanTimeBetweenFailures\":\"1h\"}");
      send("POST", "n3", "/v1/chaos/kill", "{\"role\":\"acceptor\",\"downtime\":\"10m\"}");
      browser.await("chaos-state", "Random failures on", TIMEOUT);
      browser.await("alerts", "the acceptor is down", TIMEOUT);
      assertThat(browser.id("follow").getLocation().getY()).isEqualTo(top);
      browser.await("availability", "^The cluster is available\\.$", TIMEOUT);

      browser.id("follow").click();
      browser.await("strip", "down", TIMEOUT);
      browser.await(
          "['#summary', '#alerts', '#steps li:nth-child(5)'].map((each) => document.querySelector(each)?.getBoundingClientRect()).every((box) => box?.top >= 0 && box.bottom <= innerHeight)",
          TIMEOUT);
    } finally {
      send("PUT", "n2", "/v1/chaos", "{\"roles\":[]}");
      send("POST", "n3", "/v1/chaos/restart", "{\"role\":\"acceptor\"}");
      browser.size(1280, 900);
    }
  }

  @Test
  void aRoleOfAnyNodeIsStoppedFromThePage() {
    open("n2");
    show("Members");
    browser.driver().findElement(By.cssSelector("[aria-label^='learner of n3']")).click();
    browser.id("downtime").clear();
    browser.id("downtime").sendKeys("1s");
    browser.driver().findElement(By.cssSelector("#stop-dialog [value=stop]")).click();
    browser.await("order-answer", "the learner of n3 is stopped for 1 s", TIMEOUT);
    browser.await(role("n3", "learner") + " === 'up'", TIMEOUT);
  }

  @Test
  void theChaosDialogShowsTheScheduleThatRuns() throws Exception {
    open("n1");
    String schedule =
        "{\"roles\":[\"gateway\"],\"meanTimeBetweenFailures\":\"600s\",\"downtimeMin\":\"7ms\",\"downtimeMax\":\"9ms\"}";
    send("PUT", "n2", "/v1/chaos", schedule);
    try {
      browser.id("chaos-open").click();
      browser.await("chaos-now", "On n2: gateway, each stopped every 600s for 7ms to 9ms", TIMEOUT);
      assertThat(browser.text("chaos-now")).contains("On n1 and n3: off.");
      assertThat(browser.id("down-min").getAttribute("value")).isEqualTo("7ms");
      assertThat(checkedRoles()).isEqualTo("gateway");
      browser.driver().findElement(By.cssSelector("#chaos-dialog [value=off]")).click();
      browser.await("order-answer", "^Random failures. On all nodes: off.$", TIMEOUT);
      browser.id("chaos-open").click();
      browser.await("chaos-now", "On all nodes: off", TIMEOUT);
      browser.driver().findElement(By.cssSelector("#chaos-dialog [value=cancel]")).click();
    } finally {
      send("PUT", "n2", "/v1/chaos", "{\"roles\":[]}");
    }
  }

  @Test
  @Tag("nightly")
  void theChaosDialogKeepsABadOrderOpenAndEscapeGivesNone() throws Exception {
    open("n1");
    browser.id("chaos-open").click();
    browser.await("chaos-now", "On all nodes: off", TIMEOUT);
    String error = "document.querySelector('#chaos-dialog[open] [role=alert]').textContent";

    browser.fill("mtbf", "soon");
    browser.click("#chaos-dialog [value=on]");
    browser.await(error, TIMEOUT);
    assertThat((String) browser.evaluate(error))
        .startsWith("On all nodes: the mean time between failures must be a duration")
        .containsOnlyOnce("soon");

    browser.fill("mtbf", "1h");
    browser.fill("down-min", "1h");
    browser.click("#chaos-dialog [value=on]");
    browser.await(
        error + ".match(/the minimum downtime .* is above the maximum downtime/)", TIMEOUT);

    browser.click("#chaos-dialog [value=acceptor]");
    browser.click("#chaos-dialog [value=on]");
    browser.await(error + " === 'Select at least one role.'", TIMEOUT);

    browser.click("#chaos-dialog [value=gateway]");
    browser.id("mtbf").sendKeys(Keys.ESCAPE);
    browser.await("!document.getElementById('chaos-dialog').open", TIMEOUT);
    assertThat(get("n1", "/v1/chaos")).contains("\"roles\":[]");
  }

  @Test
  @Tag("nightly")
  void theChaosDialogKeepsWhatIsTypedWhileItLoadsAndShowsItsProgress() {
    open("n1");
    delay("/v1/chaos", "gate.promise");
    browser.evaluate("void (window.gate = Promise.withResolvers())");
    browser.id("chaos-open").click();
    browser.fill("mtbf", "soon");
    browser.evaluate("gate.resolve()");
    browser.await("chaos-now", "On all nodes: off", TIMEOUT);
    assertThat(browser.id("mtbf").getDomProperty("value")).isEqualTo("soon");

    browser.evaluate("void (window.gate = Promise.withResolvers())");
    browser.click("#chaos-dialog [value=on]");
    assertThat(browser.text("chaos-dialog")).contains("Waiting for the nodes");
    browser.id("mtbf").sendKeys(Keys.ESCAPE);
    browser.evaluate("gate.resolve()");
    browser.await("order-answer", "must be a duration", TIMEOUT);
  }

  @Test
  @Tag("nightly")
  void anOrderToAFrozenLeaderHasAnUnknownOutcome() throws Exception {
    open("n1");
    LocalNode leader = cluster.leader().orElseThrow();
    String old = leader.name();
    open(old.equals("n1") ? "n2" : "n1");
    browser.await("summary", old + " leads", TIMEOUT);
    delay("/v1/chaos/kill", "gate.promise");
    browser.evaluate("void (window.gate = Promise.withResolvers())");
    browser.id("stop-leader").click();
    leader.pause();
    try {
      browser.evaluate("gate.resolve()");
      browser.await("order-answer", "On " + old + ": the outcome is unknown", TIMEOUT);
    } finally {
      leader.resume();
    }
    browser.await(role(old, "proposer") + " === 'down'", TIMEOUT);
    send("POST", old, "/v1/chaos/restart", "{\"role\":\"proposer\"}");
  }

  @Test
  void oneClickStopsTheLeaderAndShowsThePresent() throws Exception {
    open("n1");
    browser.await("summary", "n. leads", TIMEOUT);

    browser.id("play").click();
    browser.id("stop-leader").click();

    browser.await("moment", "now", TIMEOUT);
    browser.await("order-answer", "the proposer of n. is stopped for 10 s", TIMEOUT);
    String old = browser.text("order-answer").replaceAll(".*proposer of (n.).*", "$1");
    browser.await(
        "summary",
        "degraded. (?!" + old + ")n. leads, [^.]*. The proposer of " + old + " is down\\.",
        TIMEOUT);
    assertThat(browser.text("summary")).doesNotContain("chaos");
    browser.await("document.querySelector('#timeline rect.proposer')", TIMEOUT);
    send("POST", old, "/v1/chaos/restart", "{\"role\":\"proposer\"}");
  }

  @Test
  void aClickOnANodeStopsItsAcceptor() {
    open("n1");
    browser.driver().findElement(By.cssSelector("[aria-label='Stop the acceptor of n2']")).click();
    browser.await("summary", "1 of 3 acceptors is down .n2.", TIMEOUT);
    browser.await(role("n2", "acceptor") + " === 'up'", TIMEOUT);
  }

  @Test
  @Tag("nightly")
  void aRequestToAFrozenNodeEndsAtItsDeadline() {
    open("n1");
    LocalNode frozen = cluster.node("n3");
    frozen.pause();
    try {
      Object error =
          browser.evaluate(
              """
              import('/page/api.js').then(({ Api }) => Object.assign(new Api(), { base: '%s' }).request('GET', '/v1/status', { millis: 50 }))
                .catch((error) => error.message)
              """
                  .formatted(frozen.url()));
      assertThat(error).isEqualTo("the node did not answer in time");
    } finally {
      frozen.resume();
    }
  }

  @Test
  @Tag("nightly")
  void thePageKeepsWorkingAndShowsTheElectionWhenTheLeaderThatServesItIsKilled() {
    open("n1");
    LocalNode first = cluster.leader().orElseThrow();
    String old = first.name();
    open(old);
    sampleFrames("messages");
    first.kill();
    try {
      browser.await("connection", "live, from (?!" + old + ")", TIMEOUT);
      browser.await("summary", "is available.* 1 of 3 acceptors is down ." + old, TIMEOUT);
      assertThat(samples()).containsSubsequence("prepare", "promise");
      browser.await("members", old + "Unreachable[a-z]*–––––––127", TIMEOUT);
      show("Paxos");
      browser.id("follow").click();
      browser.await("steps", "is chosen", TIMEOUT);
    } finally {
      first.start();
      cluster.awaitServing(List.of(first), Duration.ofSeconds(60), System.out::println);
    }
    browser.await(role(old, "acceptor") + " === 'up'", TIMEOUT);
  }

  @Test
  @Tag("nightly")
  void thePageKeepsWritingWhenItsNodeIsFrozen() {
    open("n2");
    browser.leave();
    sampleFrames(
        "`${connection.textContent}: ${document.getElementById('order-answer').textContent}`");
    LocalNode behind = cluster.node("n2");
    behind.pause();
    try {
      browser.evaluate("document.querySelector('.keep-writing input').click()");
      browser.await("connection", "live, from n[13]", TIMEOUT);
      browser.await("strip", "PUT\\sslow.2[^P]*down[^P]*$", TIMEOUT);
      assertThat(samples())
          .contains("waiting for n2: ")
          .anyMatch(frame -> frame.contains("The outcome of the write is unknown"));
      browser.await("summary", "is available.* 1 of 3 acceptors is down .n2.", TIMEOUT);
    } finally {
      behind.resume();
    }
    browser.await(role("n2", "acceptor") + " === 'up'", TIMEOUT);
  }

  private static Object checkedRoles() {
    return browser
        .driver()
        .executeScript(
            "return [...document.querySelectorAll('#chaos-dialog [name=role]:checked')].map(box => box.value).join()");
  }
}
