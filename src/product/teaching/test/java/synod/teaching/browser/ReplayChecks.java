package synod.teaching.browser;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import synod.cli.local.LocalNode;

/** Tests the picture and its replay of writes and elections. */
abstract class ReplayChecks extends LivePageFixture {

  /** An expression for the share of each visible election timer that remains. */
  private static final String TIMERS =
      "[...document.querySelectorAll('.timer:not([hidden])')].map(ring => Number(ring.style.getPropertyValue('--left')))";

  @Test
  void thePictureShowsHeartbeatsAndTheMessagesOfAWrite() {
    // Heartbeats are not drawn if the user prefers reduced motion, which another test emulates.
    browser.driver().executeCdpCommand("Emulation.setEmulatedMedia", Map.of("features", List.of()));
    open("n1");
    browser.await("document.querySelector('.heartbeat')", TIMEOUT);
    sampleFrames("all('.message.accepted').length > 0");
    browser.id("write").click();
    browser.await("samples.includes(true)", TIMEOUT);
    browser.await("!document.querySelector('.message')", TIMEOUT);
  }

  @Test
  void anElectionIsSeenInTheOrderOfItsCausesAndEffects() throws Exception {
    open("n1");
    String old = cluster.leader().orElseThrow().name();
    browser.await("summary", old + " leads", TIMEOUT);
    sampleFrames(
        """
        `${all('.node[data-tone=candidate]').length ? 'candidate' : 'nobody'} `
          + `${all('.node[data-leader=true]').length ? 'leader' : 'leaderless'} `
          + `${/n. leads/.test(reason.textContent) ? 'leads' : 'electing'} `
          + `${all('.node small').some((each) => !promises.includes(each.textContent)) ? 'promised' : 'unpromised'} ${messages}`
        """);
    try {
      browser.id("stop-leader").click();
      browser.await("samples.includes('nobody leader leads promised ')", TIMEOUT);

      assertThat(samples())
          .containsSubsequence(
              "nobody leader leads unpromised ",
              "candidate leaderless electing unpromised prepare",
              "candidate leaderless electing promised promise",
              "nobody leader leads promised ");
    } finally {
      send("POST", old, "/v1/chaos/restart", "{\"role\":\"proposer\"}");
    }
  }

  @Test
  void aWriteIsSeenInOrderAndTheGreenLinesAgreeWithTheTable() {
    open("n1");
    browser.leave();
    sampleFrames(
        """
        `${messages}: ${all('.slot:last-child .on').length ? 'votes' : 'no votes'}, `
          + `${all('.slot:last-child .quorum').length} in the quorum, ${all('line.counted').length} lines`
        """);

    browser.id("write").click();

    browser.await(
        "/accepted: [^]*2 in the quorum/.test(samples.join()) && !document.querySelector('.message')",
        TIMEOUT);
    assertThat(samples())
        .containsSubsequence(
            "accept: no votes, 0 in the quorum, 0 lines",
            "accepted: votes, 0 in the quorum, 0 lines",
            ": votes, 2 in the quorum, 2 lines");
  }

  @Test
  @Tag("nightly")
  void aWriteWithoutAQuorumWaitsVisiblyAndCompletesWhenAnAcceptorReturns() throws Exception {
    open("n1");
    browser.leave();
    try {
      for (String node : List.of("n2", "n3")) {
        send("POST", node, "/v1/chaos/kill", "{\"role\":\"acceptor\",\"downtime\":\"10m\"}");
      }
      browser.await("summary", "Writes are blocked", TIMEOUT);
      browser.id("write").click();
      browser.await("latest", "waits for a", Duration.ofSeconds(2));

      send("POST", "n2", "/v1/chaos/restart", "{\"role\":\"acceptor\"}");
      browser.await("latest", "n1 and n2 chose slot", TIMEOUT);
      browser.await("strip", "slow.motionvotedvoteddown[^a-z]* at [^ ]*$", TIMEOUT);

      send("POST", "n3", "/v1/chaos/restart", "{\"role\":\"acceptor\"}");
      browser.await("strip", "slow.motionvotedvotedmissed[^a-z]* at [^ ]*$", TIMEOUT);
      assertThat(browser.text("latest")).contains("n3 missed is safe");
    } finally {
      for (String node : List.of("n2", "n3")) {
        send("POST", node, "/v1/chaos/restart", "{\"role\":\"acceptor\"}");
      }
    }
  }

  @Test
  void oneClickShowsASlotThatWaitsForItsLastVote() throws Exception {
    open("n1");
    browser.leave();
    // A leader that had lost its quorum before the write would have stepped down by then.
    delay("/v1/kv/slow/motion", "new Promise((resolve) => setTimeout(resolve, 2000))");
    try {
      browser.id("lose-quorum").click();
      browser.await("!document.querySelector('.node[data-leader=true]')", TIMEOUT);
      browser.await("latest", "is open, with 1 of 2 votes. It waits for an acceptor", TIMEOUT);
      assertThat(browser.driver().findElements(By.cssSelector(".slot:last-child .down")))
          .hasSize(2);

      browser.click(".keep-writing input");
      browser.await("strip", "PUT\\sslow.1no slot yet", TIMEOUT);
      browser.click(".keep-writing input");
    } finally {
      for (LocalNode node : cluster.nodes()) {
        send("POST", node.name(), "/v1/chaos/restart", "{\"role\":\"acceptor\"}");
      }
    }
    browser.await("latest", "chose slot", TIMEOUT);
  }

  @Test
  @Tag("nightly")
  void theArrowKeysStepAfterAClickOnPause() {
    open("n1");
    browser.id("write").click();
    browser.await("latest", "chose slot", TIMEOUT);
    browser.await("document.querySelector('.slot:last-child[data-state=applied]')", TIMEOUT);

    browser.id("play").click();
    browser.await("step", "^This is the past", TIMEOUT);
    browser.driver().switchTo().activeElement().sendKeys(Keys.ARROW_LEFT);

    // The latest step is usually that of the slot, but an election may have followed it.
    browser.await("step", "slot \\d|ballot \\d|\\bn\\d\\b", TIMEOUT);
  }

  @Test
  void aWriteIsFollowedToEveryLearner() {
    open("n1");
    show("Paxos");
    browser.id("follow").click();
    browser.await("steps", "is chosen[^]*applies it[^]*applies it", TIMEOUT);
  }

  @Test
  @Tag("nightly")
  void theLogResumesAfterASlotIsSelectedAndThePointerLeaves() throws Exception {
    open("n1");
    show("Paxos");
    browser.id("follow").click();
    browser.await("steps", "is chosen", TIMEOUT);
    browser.await("document.querySelectorAll('.slot').length > 0", TIMEOUT);
    browser.driver().findElement(By.cssSelector(".slot:last-child")).click();
    browser.await("sampling", "Paused", TIMEOUT);
    String last = browser.driver().findElement(By.cssSelector(".slot:last-child span")).getText();

    browser.leave();

    put("n2", "later", "seen");
    browser.await("strip", "PUT\\slater", TIMEOUT);
    browser.await("document.querySelector('.slot:last-child span').textContent > " + last, TIMEOUT);
  }

  @Test
  void progressOfAllNodesIsShownForTheSameMoment() {
    open("n1");
    Object shown =
        browser
            .driver()
            .executeAsyncScript(
                """
                const done = arguments[0];
                import('/page/model.js').then(({ Model }) => {
                  const model = new Model();
                  const shown = [];
                  const take = (node, event) => {
                    model.take({ node, ...event });
                    shown.push([...model.nodes.values()].map((each) => each.status.slots.chosen).join('/'));
                  };
                  const status = (chosen) => ({ kind: 'status', status: { slots: { chosen }, revision: 1 } });
                  const progress = (moment, chosen) => ({ kind: 'progress', moment, slots: { chosen }, revision: 1 });
                  take('n1', status(1));
                  take('n2', status(1));
                  take('n1', progress(7, 1));
                  take('n2', progress(7, 1));
                  take('n2', progress(8, 20));
                  take('n2', status(29));
                  take('n2', progress(9, 30));
                  take('n1', progress(8, 20));
                  take('n1', progress(9, 30));
                  done(shown.join(' '));
                });
                """);
    assertThat(shown).isEqualTo("1 1/1 1/1 1/1 1/1 1/1 1/1 20/20 30/30");
  }

  @Test
  @Tag("nightly")
  void theElectionAfterALeaderFreezesIsRewoundAndSteppedThroughWithTheKeyboard() {
    LocalNode leader = cluster.leader().orElseThrow();
    String old = leader.name();
    open(old.equals("n1") ? "n2" : "n1");
    browser.await("summary", old + " leads", TIMEOUT);
    browser.await(TIMERS + ".length === 2 && " + TIMERS + ".every(left => left > 0.5)", TIMEOUT);
    leader.pause();
    try {
      browser.await("summary", "(?!" + old + ")n. leads.* 1 of 3 acceptors is down", TIMEOUT);
      assertThat(browser.text("picture")).contains("Unreachable");

      browser.id("election").click();
      browser.await("step", "hears from no leader", TIMEOUT);
      browser.id("live").click();

      stepUntil(Keys.ARROW_LEFT, "leads at ballot");
      stepUntil(Keys.ARROW_LEFT, "prepares ballot");
      assertThat(browser.text("picture")).contains("Candidate", "prepare → " + old);
      assertThat(browser.text("picture")).doesNotContain("Unreachable");
      assertThat(browser.text("summary")).contains("for promises").doesNotContain("all 3");
      stepUntil(Keys.ARROW_LEFT, "hears from no leader");
      assertThat(browser.driver().executeScript("return Math.min(..." + TIMERS + ")"))
          .isEqualTo(0L);
      stepUntil(Keys.ARROW_RIGHT, "promises to accept nothing below");
      stepUntil(Keys.ARROW_RIGHT, "leads at ballot");
      String successor = browser.text("step").substring(0, 2);
      assertThat(browser.text("summary")).contains(successor + " leads");

      browser.id("position").sendKeys(Keys.END);
      assertThat(browser.text("moment")).isEqualTo("now");
      assertThat(browser.text("picture")).contains("Unreachable");
    } finally {
      leader.resume();
    }
    browser.await(role(old, "acceptor") + " === 'up'", TIMEOUT);
  }

  /** Presses a key on the time slider until the page describes the given step. */
  private static void stepUntil(Keys key, String step) {
    browser.await(
        step,
        () -> {
          browser.id("position").sendKeys(key);
          return browser.text("step").contains(step);
        },
        TIMEOUT);
  }
}
