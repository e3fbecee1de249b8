package synod.teaching.browser;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.interactions.Actions;
import synod.cli.local.LocalCluster;
import synod.cli.local.LocalNode;
import synod.cli.local.NodeLauncher;
import synod.client.LeaderElection;
import synod.client.Lease;
import synod.client.Ownership;
import synod.client.Pending;
import synod.client.RangeQuery;
import synod.client.SynodClient;
import synod.client.SynodReadWriteLock;
import synod.model.KeyValue;
import synod.node.config.Ports;
import synod.testsupport.EtcdPrograms;
import synod.testsupport.PackagedNodes;

/** Compares the views Keys and Locks with what real clients store in a real node. */
@Tag("browser")
@Timeout(120)
class LivePageStoreIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final Duration TTL = Duration.ofHours(1);

  /** Each row of the table of locks, with its cells separated by bars. */
  private static final String LOCKS =
      "[...document.querySelectorAll('#locks tbody tr')].map(row => [...row.cells].map(cell => cell.innerText.trim().replace(/\\s*\\n\\s*/g, '; ').replaceAll('\\u00a0', ' ')).join(' | ')).join('\\n')";

  /** Whether the selected key's value is on the screen, and nothing covers it. */
  private static final String IS_VALUE_SEEN =
      "((value, box = value.getBoundingClientRect()) => document.elementFromPoint(box.x + 9, box.y + 9) === value)(document.querySelector('#entry-value pre'))";

  @TempDir private static Path directory;
  private static Path etcdctl;
  private static List<Ports> ports;
  private static LocalNode node;
  private static SynodClient client;
  private static Browser browser;

  @BeforeAll
  static void start() throws Exception {
    Assumptions.assumeTrue(Browser.isInstalled(), "no Chromium");
    etcdctl = EtcdPrograms.find("etcdctl", directory);
    PackagedNodes.use();
    ports = Ports.free(1);
    startCluster("first");
    browser = new Browser(directory.resolve("profile"), 1280, 900);
    browser.downloadTo(directory);
  }

  private static void startCluster(String name) {
    LocalCluster cluster =
        LocalCluster.create(directory.resolve(name), ports, "", NodeLauncher.BESIDE_OTHERS);
    node = cluster.node("n1");
    cluster.start(Duration.ofSeconds(100), System.out::println);
    client = SynodClient.connect(node.url());
  }

  @AfterAll
  static void stop() {
    if (browser != null) {
      browser.close();
    }
    if (client != null) {
      client.close();
    }
    if (node != null) {
      node.kill();
    }
  }

  @Test
  @Tag("nightly")
  void locksAgreesWithEveryRecipeAndWithEtcdctlBesideTenThousandLeases() throws Exception {
    List<Process> programs = new ArrayList<>();
    try (SynodClient user = SynodClient.connect(node.url())) {
      for (int batch = 0; batch < 100; batch++) {
        IntStream.range(0, 100)
            .mapToObj(i -> attachKey(user))
            .toList()
            .forEach(CompletableFuture::join);
      }
      SynodReadWriteLock catalog = user.readWriteLock("catalog");
      Ownership firstReader = catalog.readLock().acquireAsync().block();
      Ownership secondReader = catalog.readLock().acquireAsync().block();
      Pending<Ownership> writer = catalog.writeLock().acquireAsync();
      awaitKeys("_synod/locks/catalog/", 3);
      Pending<Ownership> lateReader = catalog.readLock().acquireAsync();
      List<KeyValue> catalogKeys = awaitKeys("_synod/locks/catalog/", 4);

      user.semaphore("exports", 2).acquireAsync().block();
      user.semaphore("exports", 2).acquireAsync().block();
      Pending<?> thirdPermit = user.semaphore("exports", 2).acquireAsync();
      List<KeyValue> permits = awaitKeys("_synod/semaphores/exports/", 3);

      Ownership inShop = user.namespace("shop/").lock("a/b").acquireAsync().block();
      LeaderElection election = user.election("primary").value("alpha").start();
      Ownership leadership = election.awaitLeadership();
      user.group("workers").join("w1");
      awaitKeys("_synod/groups/workers/", 1);
      user.ephemeralKey("present", "here");

      programs.add(etcdctl("lock", "backup"));
      awaitKeys("backup/", 1);
      Pending<Ownership> backup = user.etcdLock("backup").acquireAsync();
      List<KeyValue> backups = awaitKeys("backup/", 2);
      Ownership chief = user.etcdElection("chief").value("java").start().awaitLeadership();
      programs.add(etcdctl("elect", "chief", "ctl"));
      List<KeyValue> chiefs = awaitKeys("chief/", 2);
      List<KeyValue> unstated = requestAsRelease3(user);

      open("#/locks");
      awaitLocks(
          "primary | Election | alpha " + holder(leadership) + " | –",
          "catalog | Read-write lock | reader, %s; reader, %s | writer, %s; reader, %s"
              .formatted(
                  holder(firstReader),
                  holder(secondReader),
                  waiter(catalogKeys.get(2)),
                  waiter(catalogKeys.get(3))),
          "exports | Semaphore of 2 | %s; %s | %s"
              .formatted(holder(permits.get(0)), holder(permits.get(1)), waiter(permits.get(2))),
          "old | Semaphore | %s; May hold or wait, because the number of permits is unknown:; %s | –"
              .formatted(holder(unstated.get(0)), waiter(unstated.get(1))),
          "backup | etcd lock or election | %s | %s"
              .formatted(holder(backups.get(0)), waiter(backups.get(1))),
          "chief | etcd election | java %s | ctl %s"
              .formatted(holder(chief), waiter(chiefs.get(1))),
          "a/b; in shop/ | Lock | " + holder(inShop) + " | –");
      assertThat(List.of(writer, lateReader, thirdPermit, backup)).noneMatch(Pending::isDone);

      firstReader.close();
      secondReader.close();
      catalog.downgrade(writer.block()).block();
      programs.getFirst().destroy();
      awaitRow(
          "catalog | Read-write lock | reader, %s; reader, %s | –"
              .formatted(holder(writer.block()), holder(lateReader.block())));
      awaitRow("backup | etcd lock or election | " + holder(backup.block()) + " | –");

      browser.await("leases-note", "1 to 25 of 10,0\\d\\d", TIMEOUT);
      browser.click("#leases-next");
      browser.await("leases-note", "^26 to 50", TIMEOUT);
      browser.click("#leases-previous");
      browser.await("leases-note", "^1 to 25", TIMEOUT);
    } finally {
      programs.forEach(Process::destroyForcibly);
    }
  }

  private static CompletableFuture<?> attachKey(SynodClient user) {
    return user.grantLease(TTL)
        .thenCompose(
            lease ->
                user.transaction()
                    .put(bytes("other/" + lease.name() + "!"), bytes(""), lease)
                    .commit())
        .toCompletableFuture();
  }

  /** Writes two requests for a semaphore without a value. The first lease has earlier keys too. */
  private static List<KeyValue> requestAsRelease3(SynodClient user) {
    for (int i = 0; i < 2; i++) {
      Lease lease = user.grantLease(TTL).block();
      for (String key : List.of("A", "B", "C", "_synod/semaphores/old/" + lease.name())) {
        user.transaction().put(bytes(key), bytes(""), lease).commit().block();
      }
    }
    return awaitKeys("_synod/semaphores/old/", 2);
  }

  private static Process etcdctl(String... arguments) throws Exception {
    List<String> command = new ArrayList<>(List.of(etcdctl.toString(), "--endpoints", node.url()));
    command.addAll(List.of(arguments));
    return new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
  }

  /** Returns the keys with a prefix in creation order, once there are so many. */
  private static List<KeyValue> awaitKeys(String prefix, int count) {
    RangeQuery query = RangeQuery.prefix(prefix).orderBy(RangeQuery.SortBy.CREATE_REVISION);
    browser.await(prefix, () -> client.range(query).block().entries().size() == count, TIMEOUT);
    return client.range(query).block().entries();
  }

  private static String waiter(KeyValue request) {
    return "lease " + Long.toHexString(request.lease());
  }

  private static String holder(KeyValue request) {
    return waiter(request) + token(request.createRevision());
  }

  private static String holder(Ownership held) {
    return new String(held.key(), UTF_8).replaceAll(".*/", "lease ") + token(held.token());
  }

  private static String token(long token) {
    return String.format(Locale.ENGLISH, ", token %,d", token);
  }

  private static void awaitLocks(String... rows) {
    browser.await("locks-note", "At revision", TIMEOUT);
    assertThat(((String) browser.evaluate(LOCKS)).lines()).containsExactly(rows);
  }

  private static void awaitRow(String row) {
    browser.await(
        row, () -> ((String) browser.evaluate(LOCKS)).lines().anyMatch(row::equals), TIMEOUT);
  }

  @Test
  void putShowsAnExistingKeyBeforeItReplacesItAndKeepsItsLease() {
    Lease lease = client.grantLease(TTL).block();
    client.transaction().put(bytes("taken"), bytes("theirs"), lease).commit().block();
    open("#/keys");
    fillNewKey("taken", "mine");

    doubleClickSave();
    browser.await("put-other", "^theirs", TIMEOUT);
    assertThat(browser.text("put-note")).contains("the key exists", lease.name());
    assertThat(stored("taken").version()).isEqualTo(1);

    browser.click("#put-save");
    browser.await("entry-value", "^mine", TIMEOUT);
    assertThat(stored("taken").lease()).isEqualTo(lease.id());
  }

  @Test
  void aDoubleClickWritesOnceAndAConflictCanBeResolved() {
    open("#/keys");
    fillNewKey("twice", "one");
    doubleClickSave();
    browser.await("entry-value", "^one", TIMEOUT);
    assertThat(stored("twice").version()).isEqualTo(1);

    browser.click("#entry-edit");
    browser.fill("put-value", "mine");
    put("twice", "theirs");
    browser.click("#put-save");
    browser.await("put-other", "^theirs", TIMEOUT);
    client.delete("twice").block();
    browser.click("#put-save");
    browser.await("put-note", "has been deleted", TIMEOUT);
    browser.click("#put-save");

    browser.await("entry-value", "^mine", TIMEOUT);
  }

  @Test
  @Tag("nightly")
  void thePanelFollowsItsKeyWhateverHasTheFocusAndWhateverTheTableShows() {
    put("watched/a", "one");
    open("#/keys?prefix=watched/");
    browser.await("keys", "one", TIMEOUT);
    browser.click("#keys button");
    browser.await("entry-value", "^one", TIMEOUT);

    put("watched/a", "two");
    browser.await("entry-value", "^two", TIMEOUT);
    browser.await("keys", "two", TIMEOUT);
    assertThat(browser.evaluate("document.activeElement.ariaLabel")).isEqualTo("watched/a");

    browser.fill("prefix", "elsewhere");
    browser.await("keys-note", "No keys", TIMEOUT);
    browser.click("#entry-edit");
    browser.fill("put-value", "three");
    browser.click("#put-save");
    browser.await("entry-value", "^three", TIMEOUT);

    client.delete("watched/a").block();
    browser.await("entry-note", "does not exist", TIMEOUT);
    assertThat(browser.text("entry")).doesNotContain("three", "Edit");
  }

  @Test
  @Tag("nightly")
  void everyKeyCanBeOpenedLinkedToAndEdited() {
    String start = "x".repeat(300);
    Map<String, String> labels =
        Map.of(
            ".",
            ".",
            "..",
            "..",
            "\u00ff\u0000",
            "\\xff\\x00",
            "\\xff",
            "\\x5cxff",
            start + "1",
            start + "1",
            "a&key=%41 +",
            "a&key=%41 +");
    labels.keySet().forEach(key -> put(key, "old"));
    put(start + "2", "other");
    put("line\nbreak/inside", "found");

    labels.forEach(
        (key, label) -> {
          open("#/keys");
          browser.clickKey(label, TIMEOUT);
          assertThat(browser.text("keys")).contains(label);
          browser.driver().navigate().refresh();
          browser.await("entry-value", "^old", TIMEOUT);
          assertThat(browser.text("entry-key")).isEqualTo(label);
          browser.click("#entry-edit");
          browser.fill("put-value", "new");
          browser.click("#put-save");
          browser.await("entry-value", "^new", TIMEOUT);
          assertThat(stored(key).value()).isEqualTo(bytes("new"));
        });

    browser.clickKey("line\\x0abreak/", TIMEOUT);
    browser.await("keys", "^KeyValueinsidefound$", TIMEOUT);
    browser.driver().navigate().back();
    browser.await("keys", "other", TIMEOUT);
  }

  @Test
  void valuesAreShownDownloadedAndEditedAsTheyAreStored() {
    String binary = new String(IntStream.range(0, 256).toArray(), 0, 256) + "\\x41\r\n";
    String json = "{\"b\":1,\"2\":9007199254740993,\"b\":[]}";
    put("exact", binary);
    long first = stored("exact").modRevision();
    put("exact", json);
    put("bytes", binary);
    open("#/keys?key=exact");
    browser.await("past", "Show all", TIMEOUT);

    assertThat(shown("#entry-value")).isEqualTo(json);
    clickText("entry-value", "Indent JSON");
    assertThat(shown("#entry-value"))
        .isEqualTo("{\n  \"b\": 1,\n  \"2\": 9007199254740993,\n  \"b\": []\n}");
    clickText("past", "Show all");
    assertThat(shown("#past")).endsWith("\\xfe\\xff\\x5cx41\\x0d\n");
    clickText("past", "Download");
    Path file = directory.resolve("value-" + first);
    browser.await("the download", () -> file.toFile().length() > 0, TIMEOUT);
    assertThat(file).hasBinaryContent(bytes(binary));

    browser.clickKey("bytes", TIMEOUT);
    browser.await("entry-value", "262 bytes", TIMEOUT);
    browser.click("#entry-edit");
    browser.id("put-value").sendKeys("\\x80");
    browser.click("#put-save");
    browser.await("entry-value", "263 bytes", TIMEOUT);
    assertThat(stored("bytes").value()).isEqualTo(bytes(binary + "\u0080"));
  }

  @Test
  void pastedLineEndingsAreKept() {
    open("#/keys");
    browser
        .driver()
        .executeCdpCommand(
            "Browser.grantPermissions",
            Map.of("permissions", List.of("clipboardReadWrite", "clipboardSanitizedWrite")));
    Map.of("crlf", "a\r\nb\r\n", "mixed", "a\r\nb\nc\r")
        .forEach(
            (key, text) -> {
              fillNewKey(key, "");
              browser
                  .driver()
                  .executeScript("return navigator.clipboard.writeText(arguments[0])", text);
              browser.id("put-value").sendKeys(Keys.chord(Keys.CONTROL, "v"));
              browser.click("#put-save");
              browser.await("entry-key", key, TIMEOUT);
              assertThat(stored(key).value()).isEqualTo(bytes(text));
            });
  }

  @Test
  @Tag("nightly")
  void aNewClusterAtTheSameAddressBeginsWithAnEmptyTableThatKeepsWritingUnderThePointer() {
    open("#/");
    browser.leave();
    browser.await("summary", "n1 leads", TIMEOUT);
    put("former", "cluster");
    browser.await("strip", "former", TIMEOUT);

    client.close();
    node.kill();
    startCluster("second");

    browser.await("page-note", "A new cluster has replaced", TIMEOUT);
    browser.await("summary", "n1 leads", TIMEOUT);
    browser.await("document.getElementById('start-writing').checkVisibility()", TIMEOUT);
    browser.click("#start-writing");
    browser.await("latest", "n1 chose slot", TIMEOUT);
    assertThat(browser.text("strip")).contains("slow/1", "voted").doesNotContain("former");
    assertThat(browser.text("sampling")).isEmpty();

    new Actions(browser.driver()).moveToElement(browser.id("strip")).perform();
    browser.await("sampling", "Paused", TIMEOUT);
    put("held", "still");
    browser.await("strip", "held *voted", TIMEOUT);
  }

  @Test
  @Tag("nightly")
  void escapeDoesNotHideTheFailureOfASlowSave() {
    open("#/keys");
    fillNewKey("slowly", "one");
    browser.click("#put-save");
    browser.await("entry-value", "^one", TIMEOUT);
    browser.click("#entry-edit");
    browser.fill("put-value", "mine");
    put("slowly", "theirs");

    node.pause();
    try {
      browser.click("#put-save");
      new Actions(browser.driver()).sendKeys(Keys.ESCAPE, Keys.ESCAPE, Keys.ESCAPE).perform();
    } finally {
      node.resume();
    }

    browser.await("put-note", "Not saved", TIMEOUT);
    assertThat(browser.id("put-note").isDisplayed()).isTrue();
    assertThat(browser.id("put-value").getDomProperty("value")).isEqualTo("mine");
    assertThat(browser.text("keys-outcome")).isEmpty();
  }

  @Test
  void aKeyWhoseLeaseHasEndedIsCreatedOnlyAfterAWarning() {
    Lease lease = client.grantLease(TTL).block();
    client.transaction().put(bytes("leased"), bytes("C:\\x64\\bin"), lease).commit().block();
    open("#/keys?prefix=leased&key=leased");
    browser.await("keys", "bin", TIMEOUT);
    assertThat(browser.text("keys")).contains("C:\\x64\\bin");
    browser.await("entry-value", "bin", TIMEOUT);
    browser.click("#entry-edit");
    lease.revoke().block();

    browser.click("#put-save");

    browser.await("put-note", "lease " + lease.name() + " has ended.*does not expire", TIMEOUT);
    assertThat(browser.text("put-save")).isEqualTo("Create without a lease");
  }

  @Test
  @Tag("nightly")
  void electionWithoutAnElectionStaysInThePresent() {
    open("#/");
    browser.await("summary", "n1 leads", TIMEOUT);

    // The election of a node that has just started may still be within reach.
    browser
        .driver()
        .executeScript(
            """
        return import('/page/player.js').then(({ Player }) => {
          const player = new (class extends Player { listen() {} })(false, () => {});
          player.rewindToElection();
          player.tick();
          window.shown = ['moment', 'step'].map((id) => document.getElementById(id).textContent).join();
        });
        """);

    assertThat((String) browser.evaluate("shown")).startsWith("now,There was no election");
  }

  @Test
  @Tag("nightly")
  void aLongListIsTurnedBothWaysWithTheKeyboardAndShowsTheClickedKey() {
    IntStream.range(100, 220)
        .mapToObj(i -> client.put(bytes("many/" + i), bytes("value " + i)).toCompletableFuture())
        .toList()
        .forEach(CompletableFuture::join);
    open("#/keys?prefix=many/");
    browser.await("keys", "^KeyValue100", TIMEOUT);

    browser.id("next").sendKeys(Keys.ENTER);
    browser.await("keys", "^KeyValue150", TIMEOUT);
    browser.driver().switchTo().activeElement().sendKeys(Keys.ENTER);
    browser.await("keys", "^KeyValue200", TIMEOUT);
    assertThat(browser.evaluate("document.activeElement.id")).isEqualTo("next");
    browser.id("previous").sendKeys(Keys.ENTER);
    browser.await("keys", "^KeyValue150", TIMEOUT);

    try {
      for (int[] screen : new int[][] {{1280, 800, 170}, {1280, 800, 199}, {390, 664, 171}}) {
        browser.size(screen[0], screen[1]);
        browser.click("[aria-label='many/" + screen[2] + "']");
        browser.await("entry-value", "^value " + screen[2], TIMEOUT);
        assertThat(browser.evaluate(IS_VALUE_SEEN)).as("key %d", screen[2]).isEqualTo(true);
        if (screen[0] > 760) {
          assertThat(
                  browser.evaluate(
                      "document.querySelector('#keys .chosen').getBoundingClientRect().top < innerHeight"))
              .as("the clicked row is still seen")
              .isEqualTo(true);
        }
      }
    } finally {
      browser.size(1280, 900);
    }
  }

  private static void open(String view) {
    browser.driver().get("about:blank");
    browser.driver().get(node.url() + "/" + view);
    browser.await("!document.getElementById('put-open').hidden", TIMEOUT);
  }

  private static void fillNewKey(String key, String value) {
    browser.click("#put-open");
    browser.fill("put-key", key);
    browser.id("put-value").sendKeys(value);
  }

  /** The pause is that of a person, and lets the first write finish before the second click. */
  private static void doubleClickSave() {
    new Actions(browser.driver()).click(browser.id("put-save")).pause(100).click().perform();
  }

  private static void clickText(String id, String text) {
    browser.id(id).findElement(By.xpath(".//button[.='" + text + "']")).click();
  }

  private static String shown(String parent) {
    return (String) browser.evaluate("document.querySelector('" + parent + " pre').textContent");
  }

  /** Keys and values have one character for each byte. */
  private static byte[] bytes(String text) {
    return text.getBytes(ISO_8859_1);
  }

  private static void put(String key, String value) {
    client.put(bytes(key), bytes(value)).block();
  }

  private static KeyValue stored(String key) {
    return client.get(bytes(key)).block().entry().orElseThrow();
  }
}
