package synod.teaching.browser;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.logging.Level;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;
import synod.cli.local.LocalCluster;
import synod.cli.local.LocalNode;
import synod.cli.local.NodeLauncher;
import synod.node.config.Ports;
import synod.testsupport.PackagedNodes;

/** Tests the live page in a real browser, served by a cluster of real processes. */
@Timeout(120)
@TestMethodOrder(MethodOrderer.Random.class)
@Tag("browser")
class LivePageIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  @TempDir private static Path directory;
  private static LocalCluster cluster;
  private static Browser browser;

  @BeforeAll
  static void start() throws Exception {
    if (!Browser.isInstalled()) {
      System.err.println(
          "\n*** THE LIVE PAGE IS NOT TESTED: there is no Chromium (apt install chromium chromium-driver) ***\n");
    }
    Assumptions.assumeTrue(Browser.isInstalled(), "no Chromium");
    PackagedNodes.use();
    cluster =
        LocalCluster.create(directory.resolve("c"), Ports.free(3), "", NodeLauncher.BESIDE_OTHERS);
    cluster.start(Duration.ofSeconds(100), System.out::println);
    browser = new Browser(directory.resolve("profile"), 1280, 900);
  }

  @AfterAll
  static void stop() {
    if (browser != null) {
      browser.close();
    }
    if (cluster != null) {
      cluster.nodes().forEach(LocalNode::kill);
    }
  }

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

  /** Makes the page's requests for a path wait for a promise, as on a slow network. */
  private static void delay(String path, String promise) {
    browser
        .driver()
        .executeScript(
            "const send = fetch; fetch = async (url, options) => (url.includes('%s') && await %s, send(url, options))"
                .formatted(path, promise));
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
  void aLeaderAndAnOutageKeepTheirBarsThroughAnyNumberOfEvents() {
    String bars =
        withModel(
            """
            const shown = () => model.barsOf(model.news, 9).filter(({ to }) => to === 9).map(({ label, from }) => `${label} from ${from}`).join();
            take('elected', 'n1', { ballot: '4.n1' });
            take('role-stopped', 'n3', { role: 'learner' });
            for (let turn = 0; turn < 400; turn++) {
              take('role-stopped', 'n2', { role: 'acceptor' });
              take('role-up', 'n2', { role: 'acceptor' });
            }
            const kept = shown();
            take('status', 'n2', { atMicros: 5000, status: { ...status, node: 'n2', leading: true, leader: { epoch: 0, round: 5, proposer: 'n2' } } });
            return `${kept}; ${shown()}`;
            """);

    assertThat(bars)
        .isEqualTo(
            "n1 at 4.n1 from 0.001,learner down from 0.002; learner down from 0.002,n2 at 5.n2 from 5");
  }

  @Test
  void onlyTheLeadersLoadIsCalledLoadAndARestartIsNoJoin() {
    String shown =
        withModel(
            """
            const { words } = await import('/page/timeline.js');
            take('status', 'n1', { status: { ...status, node: 'n1', leading: true } });
            const intervals = [['n2', 0], ['n1', 30], ['n1', 150], ['n2', 0], ['n1', 0]].map(([node, chosen]) => {
              take('rates', node, { chosen, millis: 1000, sampleInterval: 16 });
              return model.sampleInterval;
            });
            return `${intervals}; ${words({ kind: 'formed', node: 'n2' })}`;
            """);

    assertThat(shown).isEqualTo("1,1,16,16,1; n2 has started as a member of the cluster");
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
  void keepWritingRotatesThroughFiveKeysWithOneWriteInFlight() {
    String written =
        withModel(
            """
            const { Writer } = await import('/page/writer.js');
            const { Refusal } = await import('/page/api.js');
            const log = [];
            const request = async (method, path) => {
              log.push(path.match(/slow.\\d/)[0]);
              const code = [503, 503, 0, 0, 0, 403][writer.count - 1];
              if (code) {
                throw new Refusal(code, { type: 'urn:synod:' });
              }
              return new Response();
            };
            const writer = new Writer({ request }, () => {}, (text) => log.push(text));
            await writer.refresh();
            log.push('on');
            writer.turn(true);
            for (let turn = 0; turn < 8; turn++) {
              writer.writeAt = 0;
              await Promise.all([writer.refresh(), writer.refresh()]);
            }
            return log.join('\\n');
            """);

    assertThat(written.lines())
        .containsExactly(
            "on",
            "slow/1",
            "The write was refused: status 503",
            "slow/2",
            "slow/3",
            "slow/4",
            "slow/5",
            "slow/1",
            "Keep writing is off. The write was refused: status 403");
  }

  @Test
  void theEmptyTableOffersToKeepWritingUntilThePageIsClosed() {
    open("n1");
    browser.leave();
    // Other tests have written, so the script empties the table for a moment.
    Object isOffered =
        browser
            .driver()
            .executeScript(
                """
                const strip = document.getElementById('strip');
                const columns = [...strip.children];
                strip.replaceChildren();
                const offer = document.getElementById('start-writing');
                const isOffered = offer.checkVisibility();
                offer.click();
                strip.append(...columns);
                return isOffered;
                """);
    assertThat(isOffered).isEqualTo(true);

    browser.await("strip", "PUT\\sslow.1.*PUT\\sslow.2", TIMEOUT);
    assertThat(browser.id("start-writing").isDisplayed()).isFalse();
    By switches = By.cssSelector(".keep-writing :checked");
    assertThat(browser.driver().findElements(switches)).hasSize(2);

    browser.driver().navigate().refresh();
    browser.await("connection", "live", TIMEOUT);
    assertThat(browser.driver().findElements(switches)).isEmpty();
  }

  @Test
  void aBriefSilenceDoesNotTakeTheLabelOfAStoppedRole() {
    String labels =
        withModel(
            """
            const { Timeline } = await import('/page/timeline.js');
            model.configure(status);
            const now = Date.now();
            model.news = [['role-stopped', 5000], ['silent', 4900], ['heard', 4800]]
              .map(([kind, ago]) => ({ kind, node: 'n2', role: 'proposer', at: now - ago }));
            new Timeline(model).drawPicture(now);
            const parts = [...document.querySelectorAll('#timeline :is(rect, text)')];
            const collide = (a, b) => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
            const isFree = (part) => parts.every((other) => other === part || !collide(part.getBoundingClientRect(), other.getBoundingClientRect()));
            return parts.filter((part) => part.matches('rect + text') && isFree(part)).map((part) => part.textContent).join();
            """);

    assertThat(labels).isEqualTo("proposer down,no report");
  }

  @Test
  void editingAValueKeepsItsLineEndings() throws Exception {
    put("n1", "crlf", "a\r\nb");
    open("n1");
    show("Keys");
    browser.clickKey("crlf", TIMEOUT);
    browser.await("entry-value", "CRLF", TIMEOUT);

    browser.id("entry-edit").click();
    browser.id("put-value").sendKeys("\nc");
    browser.id("put-save").click();

    browser.await("keys-outcome", "Put at revision", TIMEOUT);
    assertThat(get("n1", "/v1/kv/crlf")).isEqualTo("a\r\nb\r\nc");
  }

  @Test
  void theErrorOfAReadDisappearsWithItsCause() {
    open("n1");
    show("Keys");
    browser
        .driver()
        .executeScript(
            "window.realFetch = fetch; fetch = () => Promise.reject(new Error('offline'))");
    browser.id("prefix").sendKeys("~");
    browser.await("keys-note", "Cannot read: offline", TIMEOUT);

    browser.driver().executeScript("fetch = realFetch");

    browser.await("keys-note", "No keys", TIMEOUT);
  }

  @Test
  void anExceptionOfThePageDoesNotEndTheStream() {
    String errors =
        withModel(
            """
            const { Stream } = await import('/page/stream.js');
            const errors = [];
            window.reportError = (error) => errors.push(error.message);
            new Stream(null, (event) => { throw new Error(event); }).take('data: 1\\n\\ndata: 2\\n\\n');
            return errors.join();
            """);

    assertThat(errors).isEqualTo("1,2");
  }

  @Test
  void slowMotionAsksEveryAcceptorNamesTheStoppedOneAndNotifiesEveryLearner() {
    String steps =
        withModel(
            """
            const ballot = `${status.config.epoch}:2.n3`;
            take('role-stopped', 'n1', { role: 'acceptor' });
            take('elected', 'n3', { ballot, promisedBy: ['n2', 'n3'], fromSlot: 7, recoverUpTo: 6 });
            take('chosen', 'n3', { slot: 7, ballot, acceptedBy: ['n2', 'n3'], micros: 1 });
            take('role-up', 'n1', { role: 'acceptor' });
            // Earlier events reach a new page before the configuration does.
            model.configure(status);
            const { stepsOf } = await import('/page/sequence.js');
            return stepsOf(model, model.slot(7)).filter(({ kind }) => kind !== 'answer').map(({ label, to }) => `${label} ${to}`).join('; ');
            """);

    assertThat(steps)
        .isEqualTo("prepare n1,n2,n3; down n1; accept n1,n2,n3; down n1; chosen n1,n2,n3");
  }

  @Test
  void slowMotionDrawsNoNoticeForASlotThatOnlyAFollowerHasLearned() {
    String step =
        withModel(
            """
            model.configure(status);
            take('accepted', 'n1', { slot: 7, ballot: '1.n1' });
            take('accepted', 'n2', { slot: 7, ballot: '1.n1' });
            take('applied', 'n2', { slot: 7 });
            const { stepsOf } = await import('/page/sequence.js');
            const { from, to, text } = stepsOf(model, model.slot(7)).find(({ kind }) => kind === 'chosen');
            return `${from} to [${to}]: ${text}`;
            """);

    assertThat(step).startsWith("n2 to []: ").endsWith("by counting the votes itself.");
  }

  @Test
  void aLateReportEndsTheSilenceOnTheTimeline() {
    String news =
        withModel(
            """
            take('status', 'n1', { status });
            take('silent', 'n1', { atMicros: 9 });
            take('status', 'n1', { status, atMicros: 5 });
            return model.news.map(({ kind }) => kind).join();
            """);

    assertThat(news).isEqualTo("silent,heard");
  }

  @Test
  void theCaptionDescribesTheLastVisibleSlot() {
    String caption =
        withModel(
            """
            model.configure(status);
            for (const [slot, writes] of [[7, 'PUT a'], [8, null]]) {
              take('accepted', 'n1', { slot, ballot: '1.n1', writes });
              take('chosen', 'n1', { slot, ballot: '1.n1', acceptedBy: ['n1', 'n3'], micros: 2000 });
            }
            const { Strip } = await import('/page/strip.js');
            new Strip(model, () => false).draw();
            return document.getElementById('latest').textContent;
            """);

    assertThat(caption).isEqualTo("n1 and n3 chose slot 7 in 2.0 ms.");
  }

  private static Object checkedRoles() {
    return browser
        .driver()
        .executeScript(
            "return [...document.querySelectorAll('#chaos-dialog [name=role]:checked')].map(box => box.value).join()");
  }

  @Test
  void whatIsPutInThePageIsReadThroughAnotherNodeAndItsMarkupStaysText() throws Exception {
    open("n1");
    show("Keys");
    String key = "<img src=x onerror=alert(1)>";
    browser.id("put-open").click();
    browser.id("put-key").sendKeys(key);
    browser.id("put-value").sendKeys("<b>bold</b> & \"quoted\"");
    browser.id("put-save").click();
    browser.await("keys-outcome", "Put at revision", TIMEOUT);

    String read = get("n3", "/v1/kv/%3Cimg%20src%3Dx%20onerror%3Dalert%281%29%3E");
    assertThat(read).isEqualTo("<b>bold</b> & \"quoted\"");
    browser.await("keys", "<b>bold<.b> & \"quoted\"", TIMEOUT);
    // The table of keys is updated live while it is visible.
    put("n2", "elsewhere", "seen");
    browser.await("keys", "elsewhere *seen", TIMEOUT);
    assertThat(browser.driver().findElements(By.cssSelector("#keys img, #keys b, main img")))
        .isEmpty();
    // The write is also shown in the log.
    show("Paxos");
    browser.await("document.querySelectorAll('.slot').length > 0", TIMEOUT);
  }

  @Test
  void keysAreShownAsFoldersAndWithTheirEarlierValues() throws Exception {
    put("n1", "shop%2Fopen", "no");
    put("n1", "shop%2Fopen", "{\"open\":true,\"id\":9007199254740993}");
    for (int i = 0; i < 60; i++) {
      put("n1", "shop%2Forders%2F" + i, "x");
    }
    put("n1", "shop%2Fowner", "ann");
    open("n1");
    show("Keys");
    browser.await("keys", "shop.", TIMEOUT);
    browser.clickKey("shop/", TIMEOUT);
    // The keys "open" and "owner" are both listed, although more than a page of keys lies between
    // them.
    browser.await("keys", "open.*orders.owner *ann", TIMEOUT);
    browser.clickKey("shop/open", TIMEOUT);
    browser.await("entry-value", "^{\"open\":true,\"id\":9007199254740993}Revision", TIMEOUT);
    browser.await("past", "^noRevision \\d+: 2 bytes", TIMEOUT);
    browser.id("prefix").sendKeys("orders/5");
    browser.await("keys", "^KeyValue5x50x51x[^]*59x$", TIMEOUT);
    browser.id("up").click();
    browser.await("keys", "^KeyValue0x1x10x", TIMEOUT);
    browser.id("up").click();
    browser.await("keys", "owner *ann", TIMEOUT);
  }

  @Test
  void theUsageOfAFolderIsShownAndOpened() throws Exception {
    put("n1", "used%2Fa%2F1", "x".repeat(5_000));
    put("n1", "used%2Fa%2F1", "x");
    put("n1", "used%2Fb", "x");
    open("n1");
    show("Usage");
    browser.await("usage", "used.216 B14.9 KiB", TIMEOUT);
    browser.driver().findElement(By.xpath("//*[@id='usage']//button[.='used/']")).click();
    browser.await("usage", "used.a.19 B14.9 KiB100%used.b17 B00 B0%Total216 B", TIMEOUT);
    browser.id("usage-up").click();
    browser.await("usage-note", "All keys at revision", TIMEOUT);
  }

  @Test
  void leasesAreShownWithTheirKeysWhileThereAreSome() throws Exception {
    open("n1");
    show("Locks");
    grant("5eed");
    send("PUT", "n2", "/v1/kv/worker?lease=5eed", "here");
    browser.await("leases", "5eed\\s*worker\\s*60 min\\s*60 min", TIMEOUT);
    show("Keys");
    // Editing a key keeps it attached to its lease.
    browser.clickKey("worker", TIMEOUT);
    browser.await("entry-value", "here", TIMEOUT);
    browser.id("entry-edit").click();
    browser.id("put-value").sendKeys(" too");
    browser.id("put-save").click();
    browser.await("keys", "worker\\s*here too", TIMEOUT);
    revoke("5eed");
    browser.await("!document.getElementById('keys').textContent.match(/here too/)", TIMEOUT);
    show("Locks");
    browser.await("leases", "^(?![^]*5eed)", TIMEOUT);
  }

  @Test
  void aClickOnANodeStopsItsAcceptor() {
    open("n1");
    browser.driver().findElement(By.cssSelector("[aria-label='Stop the acceptor of n2']")).click();
    browser.await("summary", "1 of 3 acceptors is down .n2.", TIMEOUT);
    browser.await(role("n2", "acceptor") + " === 'up'", TIMEOUT);
  }

  @Test
  void thePictureShowsHeartbeatsAndTheMessagesOfAWrite() {
    // Heartbeats are not drawn if the user prefers reduced motion, which another test emulates.
    browser.driver().executeCdpCommand("Emulation.setEmulatedMedia", Map.of("features", List.of()));
    open("n1");
    browser.await("document.querySelector('.heartbeat')", TIMEOUT);
    browser.id("write").click();
    browser.await("document.querySelector('.message.accepted')", TIMEOUT);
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
  void aMissedSlotStaysMissedWhenItsAcceptorFailsAgain() {
    String marks =
        withModel(
            """
            model.configure(status);
            const { Strip } = await import('/page/strip.js');
            for (const slot of [7, 8]) {
              take('role-stopped', 'n3', { role: 'acceptor' });
              take('chosen', 'n1', { slot, ballot: '1.n1', acceptedBy: ['n1', 'n2'], micros: 0 });
              if (slot === 7) {
                take('role-up', 'n3', { role: 'acceptor' });
              }
            }
            const strip = new Strip(model, () => false);
            strip.draw();
            return strip.cells.map((cell) => cell.marks[2].textContent).join();
            """);

    assertThat(marks).isEqualTo("missed,down");
  }

  @Test
  void aSilentLeaderLeadsUntilItsLastReportUnlessItTurnsOutToHaveLedOn() {
    String ends =
        withModel(
            """
            const end = () => model.barsOf(model.news, 99)[0].to;
            const report = (atMicros) => take('status', 'n1', { atMicros, status: { ...status, node: 'n1', leading: true, leader: { epoch: 0, round: 4, proposer: 'n1' } } });
            take('elected', 'n1', { ballot: '4.n1' });
            report(5000);
            take('silent', 'n1', { atMicros: 7000 });
            const first = end();
            report(8000);
            const second = end();
            take('silent', 'n1', { atMicros: 9000 });
            return [first, second, end()].join();
            """);

    assertThat(ends).isEqualTo("5,99,8");
  }

  @Test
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
  void anOpenSlotCountsItsVotesAndALateVoteIsAVote() {
    String shown =
        withModel(
            """
            model.configure(status);
            const { Strip } = await import('/page/strip.js');
            const strip = new Strip(model, () => false);
            take('accepted', 'n1', { slot: 7, ballot: '1.n1', writes: 'PUT a' });
            strip.draw();
            const open = document.getElementById('latest').textContent;
            take('chosen', 'n1', { slot: 7, ballot: '1.n1', acceptedBy: ['n1', 'n3'], micros: 2 });
            take('accepted', 'n2', { slot: 7, ballot: '1.n1', writes: 'PUT a' });
            strip.draw();
            return `${open} ${strip.cells[0].marks.map((mark) => mark.textContent)}`;
            """);

    assertThat(shown)
        .startsWith("Slot 7 is open, with 1 of 2 votes.")
        .endsWith(" voted,also voted,voted");
  }

  @Test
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

  /**
   * Evaluates an expression now and after every drawing, and keeps the results in {@code samples}.
   * It can use {@code all(selector)}, the labels of the {@code messages} in flight, and the nodes'
   * initial {@code promises}.
   */
  private static void sampleFrames(String expression) {
    String script =
        """
        const all = (selector) => [...document.querySelectorAll(selector)];
        const promises = all('.node small').map((each) => each.textContent);
        window.samples = [];
        const sample = () => {
          const messages = [...new Set(all('.message').map((each) => each.textContent))].join();
          const frame = (%s);
          if (frame !== samples.at(-1)) {
            samples.push(frame);
          }
        };
        sample();
        new MutationObserver(sample).observe(document.body, { subtree: true, childList: true, attributes: true });
        """;
    browser.driver().executeScript(script.formatted(expression));
  }

  private static List<String> samples() {
    return ((String) browser.driver().executeScript("return samples.join('\\n')")).lines().toList();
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
  void aWriteIsFollowedToEveryLearner() {
    open("n1");
    show("Paxos");
    browser.id("follow").click();
    browser.await("steps", "is chosen[^]*applies it[^]*applies it", TIMEOUT);
  }

  @Test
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

  private static int top(String id) {
    return browser.id(id).getLocation().getY();
  }

  @Test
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
  void slowMotionShowsEachPromiseAndTheAcceptorInBothQuorums() {
    String steps =
        withModel(
            """
        take('accepted', 'n1', { slot: 7, ballot: '1.n1' });
        take('accepted', 'n2', { slot: 7, ballot: '1.n1' });
        take('chosen', 'n1', { slot: 7, ballot: '1.n1', acceptedBy: ['n1', 'n2'], micros: 2 });
        take('elected', 'n3', { ballot: '2.n3', promisedBy: ['n2', 'n3'], fromSlot: 7, recoverUpTo: 7 });
        take('accepted', 'n2', { slot: 7, ballot: '2.n3' });
        take('accepted', 'n3', { slot: 7, ballot: '2.n3' });
        take('chosen', 'n3', { slot: 7, ballot: '2.n3', acceptedBy: ['n2', 'n3'], micros: 2 });
        const { stepsOf } = await import('/page/sequence.js');
        return stepsOf(model, model.slot(7)).map((step) => step.text).join(' ');
        """);
    assertThat(steps)
        .contains(
            "n2 promises, and reports its vote for slot 7 at ballot 1.n1.",
            "n3 promises, and has no vote",
            "the old quorum (n1, n2), which chose slot 7, and the new one (n2, n3) share n2.",
            "proposes it again");
  }

  @Test
  void slowMotionDrawsAPrepareToTheAcceptorsOutsideTheQuorumToo() {
    String receivers =
        withModel(
            """
        model.config = { acceptors: ['n1', 'n2', 'n3'], nodes: [] };
        take('elected', 'n3', { ballot: '2.n3', promisedBy: ['n2', 'n3'], fromSlot: 7, recoverUpTo: 6 });
        take('accepted', 'n2', { slot: 7, ballot: '2.n3' });
        const { stepsOf } = await import('/page/sequence.js');
        return `${stepsOf(model, model.slot(7))[0].to}`;
        """);
    assertThat(receivers).isEqualTo("n1,n2,n3");
  }

  /** Step 7 is the only step of the tutorial that asks for key presses. */
  @Test
  void theTutorialsElectionOfFiveNodesTakesAtMostTenKeyPresses() {
    String presses =
        withModel(
            """
            const { Player } = await import('/page/player.js');
            const player = new (class extends Player { listen() {} })(true, () => {});
            player.addStatus(status);
            const add = (kind, nodes, rest) => nodes.forEach((node) => player.addEvent({ kind, node, atMicros: ++atMicros, ...rest }));
            const running = ['n2', 'n3', 'n4', 'n5'];
            add('status', ['n2'], { status });
            add('leader-missed', running);
            add('prepare', ['n2'], { ballot: '2.n2' });
            add('promised', running, { ballot: '2.n2' });
            add('elected', ['n2'], { ballot: '2.n2', promisedBy: running });
            for (let slot = 1; slot <= 8; slot++) {
              add('accepted', running, { slot, ballot: '2.n2' });
            }
            player.goLive();
            player.rewindToElection();
            const first = player.step.kind;
            let presses = 0;
            for (; player.step.kind !== 'elected' && presses < 100; presses++) {
              player.stepForward();
            }
            return `${presses} from ${first}`;
            """);
    assertThat(presses).isEqualTo("9 from leader-missed");
  }

  @Test
  void ofSeveralNodesThatClaimToLeadTheHighestBallotIsShown() {
    String leader =
        withModel(
            """
        for (const [node, round] of [['n1', 10], ['n2', 10], ['n3', 9]]) {
          const leader = { epoch: 0, round, proposer: node };
          take('status', node, { status: { node, leader, leading: true, roles: { proposer: { state: 'up' } } } });
        }
        return model.leader().node;
        """);
    assertThat(leader).isEqualTo("n2");
  }

  @Test
  void theWinnerOfADuelLeadsOnTheTimelineThoughTheLoserWasElectedLater() {
    String bars =
        withModel(
            """
            take('elected', 'n3', { ballot: '4.n3' });
            take('elected', 'n2', { ballot: '4.n2' });
            take('stepped-down', 'n2', { ballot: '4.n2' });
            return model.barsOf(model.news, 9).map(({ node, to }) => `${node} until ${to}`).join();
            """);
    assertThat(bars).isEqualTo("n3 until 9");
  }

  /**
   * Runs a script that can use an empty {@code model} and a function {@code take}, which feeds
   * events to the model, and the {@code status} of a healthy node.
   */
  private static String withModel(String script) {
    open("n1");
    browser.leave();
    String whole =
        """
        return import('/page/model.js').then(async ({ Model }) => {
          const model = new Model();
          const status = await (await fetch('/v1/status')).json();
          let atMicros = 0;
          const take = (kind, node, rest) => model.take({ kind, node, atMicros: ++atMicros, ...rest });
          %s
        });
        """;
    return (String) browser.driver().executeScript(whole.formatted(script));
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

  /** An expression for the share of each visible election timer that remains. */
  private static final String TIMERS =
      "[...document.querySelectorAll('.timer:not([hidden])')].map(ring => Number(ring.style.getPropertyValue('--left')))";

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

  @Test
  void aNodeWithoutAReportIsDownOnlyIfNoOtherNodeIsConnectedToIt() {
    String shown =
        withModel(
            """
            const { summarize } = await import('/page/summary.js');
            const shown = [];
            const show = () => shown.push(`${model.standing('n3').text}: ${summarize(model)[1]}`);
            const progress = (node, ...connected) => take('progress', node, { connected, moment: atMicros });
            model.configure(status);
            const report = (node) => take('status', node, { status: { ...status, node, leading: node === 'n1', health: null } });
            report('n1');
            progress('n1', 'n2', 'n3');
            show();
            report('n2');
            report('n3');
            take('silent', 'n3');
            progress('n1', 'n2');
            progress('n2', 'n1', 'n3');
            show();
            progress('n2', 'n1');
            show();
            take('silent', 'n2');
            progress('n1');
            show();
            return shown.join('\\n');
            """);
    assertThat(shown.lines())
        .containsExactly(
            "No report yet: Waiting for reports.",
            "No recent report: The cluster is available.",
            "Unreachable: The cluster is available, but degraded.",
            "Unreachable: Writes are blocked.");
  }

  @Test
  void theHeadlineFollowsAnElectionBeforeTheOldLeaderIsDeclaredSilent() {
    String shown =
        withModel(
            """
            const { summarize } = await import('/page/summary.js');
            const shown = [];
            const show = () => shown.push(`${model.standing('n1').tone}: ${summarize(model)[2]}`);
            model.configure(status);
            ['n1', 'n2', 'n3'].forEach((node) => take('status', node, { status: { ...status, node, leading: node === 'n3', health: null } }));
            atMicros += 600000;
            take('leader-missed', 'n2');
            show();
            take('timer', 'n1', { phase: 'following' });
            take('leader-missed', 'n1');
            show();
            take('prepare', 'n1', { ballot: '2.n1' });
            take('prepare', 'n2', { ballot: '2.n2' });
            show();
            take('elected', 'n2', { ballot: '2.n2' });
            show();
            take('stepped-down', 'n1', { ballot: '2.n1' });
            show();
            return shown.join('\\n');
            """);
    assertThat(shown.lines())
        .containsExactly(
            "good: n3 leads, and all 3 acceptors are up. The cluster can tolerate 1 failure.",
            "good: n1 and n2 hear from no leader. There is no current report from n3.",
            "candidate: n1 and n2 ask for promises. There is no current report from n3.",
            "candidate: n2 leads, but n1 asks for promises.",
            "good: n2 leads, and 2 of 3 acceptors are known to be up. There is no current report from n3.");
  }

  @Test
  void unsettledMembersAreNamed() {
    String shown =
        withModel(
            """
            const { summarize } = await import('/page/summary.js');
            const shown = [];
            model.configure(status);
            const report = (node, membership, health) => take('status', node,
              { status: { ...status, node, leading: node === 'n1', cluster: { ...status.cluster, membership }, health } });
            const show = (state) => {
              report('n1', 'voting', { verdict: 'degraded', members: [{ name: 'n3', state }], findings: [] });
              shown.push(`${model.standing('n2').text}, ${model.standing('n3').text}, ${model.acceptors().up.length} vote: ${summarize(model)[1]}`);
            };
            report('n2', 'voting');
            report('n3', 'voting');
            take('silent', 'n3');
            show('fenced');
            show('diverged');
            return shown.join('\\n');
            """);
    assertThat(shown.lines())
        .containsExactly(
            "Voter, Fenced, 2 vote: The cluster is available, but degraded.",
            "Voter, Diverged, 2 vote: The cluster is available, but degraded.");
  }

  @Test
  void aChosenSlotNeverAppearsToLackAQuorumWhicheverReportsAreMissing() {
    String shown =
        withModel(
            """
            model.configure(status);
            // Only one vote and a learner's report have arrived.
            take('accepted', 'n1', { slot: 1001, ballot: '1.n1' });
            take('applied', 'n1', { slot: 1001 });
            // Only the leader's report has arrived.
            take('chosen', 'n1', { slot: 1002, ballot: '1.n1', acceptedBy: ['n1', 'n3'], micros: 2 });
            // Votes at different ballots are not a quorum, and the older one arrives last.
            take('accepted', 'n2', { slot: 1003, ballot: '2.n2' });
            take('accepted', 'n1', { slot: 1003, ballot: '1.n1' });
            const { Strip } = await import('/page/strip.js');
            const { stepsOf } = await import('/page/sequence.js');
            const strip = new Strip(model, () => false);
            strip.draw();
            const marks = strip.cells.map((cell) => `${cell.button.dataset.state} ${cell.marks.map((mark) => mark.className)}`);
            return [...marks, stepsOf(model, model.slot(1002)).map((step) => step.label)].join('; ');
            """);
    assertThat(shown)
        .isEqualTo(
            "chosen on,unreported,unreported; chosen on quorum,,on quorum; accepted ,on,; accept,accepted,accepted,chosen");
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

  @Test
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

  private static final String RUN_AXE =
      """
      ;const done = arguments[0];
      axe.run(document).then(found => done(JSON.stringify(found.violations.map(one =>
          one.id + ': ' + one.nodes.map(node => node.target + ' ' + node.failureSummary).join('; ')))));
      """;

  private static String axe() throws IOException {
    try (InputStream script = LivePageIT.class.getResourceAsStream("/axe.min.js")) {
      return new String(script.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  /** Returns the entries that the browser has logged since the previous call. */
  private static List<LogEntry> takeBrowserLog() {
    return browser.driver().manage().logs().get(LogType.BROWSER).getAll();
  }

  private static void open(String node) {
    browser.driver().get(cluster.node(node).url() + "/");
    browser.await("connection", "live, from " + node, TIMEOUT);
    browser.await("summary", "all 3 acceptors are up", TIMEOUT);
    browser.await(
        "document.querySelectorAll('.role[data-state=up]:enabled').length === 12", TIMEOUT);
  }

  private static void show(String view) {
    browser.driver().findElement(By.linkText(view)).click();
  }

  private static String role(String node, String role) {
    return "document.querySelector(\"[aria-label^='" + role + " of " + node + "']\").dataset.state";
  }

  private static String get(String node, String path) throws Exception {
    return send(HttpRequest.newBuilder(URI.create(cluster.node(node).url() + path)));
  }

  private static void put(String node, String key, String value) throws Exception {
    send(
        HttpRequest.newBuilder(URI.create(cluster.node(node).url() + "/v1/kv/" + key))
            .PUT(HttpRequest.BodyPublishers.ofString(value)));
  }

  private static void grant(String lease) throws Exception {
    send(
        "POST", "n2", "/v3/lease/grant", "{\"TTL\":3600,\"ID\":" + Long.parseLong(lease, 16) + "}");
  }

  private static void revoke(String lease) throws Exception {
    send("POST", "n2", "/v3/lease/revoke", "{\"ID\":" + Long.parseLong(lease, 16) + "}");
  }

  private static void send(String method, String node, String path, String json) throws Exception {
    send(
        HttpRequest.newBuilder(URI.create(cluster.node(node).url() + path))
            .header("Content-Type", "application/json")
            .method(method, HttpRequest.BodyPublishers.ofString(json)));
  }

  private static String send(HttpRequest.Builder request) throws Exception {
    return HttpClient.newHttpClient()
        .send(request.build(), HttpResponse.BodyHandlers.ofString())
        .body();
  }
}
