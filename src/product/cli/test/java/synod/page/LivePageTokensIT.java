package synod.page;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import synod.cli.local.LocalCluster;
import synod.cli.local.LocalNode;
import synod.cli.local.NodeLauncher;
import synod.node.config.Ports;
import synod.node.security.Tls;
import synod.testsupport.Certificates;
import synod.testsupport.PackagedNodes;

/** Tests the live page of a node with TLS, tokens and users, with each kind of permission. */
@Tag("browser")
@Timeout(120)
class LivePageTokensIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final String READ = "read-0123456789abcdef";
  private static final String WRITE = "write-0123456789abcdef";
  private static final String CHAOS = "chaos-0123456789abcdef";
  private static final String ROOT = "root-0123456789abcdef";
  private static final String PASSWORD = "pä:ss";

  /** The range from {@code app/} to {@code app0}. */
  private static final String APP = "'key':'YXBwLw==','range_end':'YXBwMA=='";

  @TempDir private static Path directory;
  private static LocalNode node;
  private static Browser browser;
  private static HttpClient client;

  @BeforeAll
  static void start() throws Exception {
    Assumptions.assumeTrue(Browser.isInstalled(), "no Chromium");
    PackagedNodes.use();
    Path tokens = directory.resolve("tokens");
    Files.writeString(
        tokens, "read %s%nwrite %s%nchaos %s%nroot %s%n".formatted(READ, WRITE, CHAOS, ROOT));
    Files.setPosixFilePermissions(tokens, PosixFilePermissions.fromString("rw-------"));
    Certificates certificates = Certificates.make(directory.resolve("certs"), "n1=127.0.0.1");
    client =
        HttpClient.newBuilder()
            .sslContext(Tls.trusting(certificates.ca(), Optional.empty()))
            .build();
    node =
        LocalCluster.create(
                directory.resolve("c"),
                Ports.free(1),
                certificates.settings() + "synod.security.tokens-file = \"" + tokens + "\"\n",
                NodeLauncher.BESIDE_OTHERS)
            .node("n1");
    node.start();
    browser = new Browser(directory.resolve("profile"), 1280, 900);
    browser
        .driver()
        .executeCdpCommand("Security.setIgnoreCertificateErrors", Map.of("ignore", true));
    awaitReady();
    assertThat(node.url()).startsWith("https:");
    addUser("root", "root");
    asRoot("POST", "/v3/auth/enable", "{}");
    asRoot("PUT", "/v1/kv/app/greeting", "hello");
    asRoot("PUT", "/v1/kv/vault/key", "hunter2");
  }

  /** Adds a user whose role has the same name, and may use the keys below {@code app/}. */
  private static void addUser(String name) throws Exception {
    asRoot("POST", "/v3/auth/role/add", "{'name':'%s'}".formatted(name));
    asRoot(
        "POST",
        "/v3/auth/role/grant",
        "{'name':'%s','perm':{'permType':'READWRITE',%s}}".formatted(name, APP));
    addUser(name, name);
  }

  private static void addUser(String name, String role) throws Exception {
    asRoot("POST", "/v3/auth/user/add", "{'name':'%s','password':'%s'}".formatted(name, PASSWORD));
    asRoot("POST", "/v3/auth/user/grant", "{'user':'%s','role':'%s'}".formatted(name, role));
  }

  private static void asRoot(String method, String path, String body) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(node.url() + path))
            .header("Authorization", "Bearer " + ROOT)
            .method(method, HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
            .build();
    HttpResponse<String> response = client.send(request, BodyHandlers.ofString());
    assertThat(response.statusCode()).as(response.body()).isBetween(200, 201);
  }

  private static void awaitReady() throws Exception {
    HttpRequest health = HttpRequest.newBuilder(URI.create(node.url() + "/health/ready")).build();
    long deadline = System.nanoTime() + Duration.ofSeconds(60).toNanos();
    while (true) {
      try {
        if (client.send(health, BodyHandlers.discarding()).statusCode() == 200) {
          return;
        }
      } catch (IOException e) {
        assertThat(node.isAlive()).as("the node runs").isTrue();
      }
      assertThat(System.nanoTime()).as("ready by now").isLessThan(deadline);
      java.util.concurrent.locks.LockSupport.parkNanos(50_000_000);
    }
  }

  @AfterAll
  static void stop() {
    if (browser != null) {
      browser.close();
    }
    if (node != null) {
      node.kill();
    }
  }

  @Test
  void withoutATokenItAsksForOneAndShowsNothing() {
    open();
    browser.await("connection", "no access: sign in", TIMEOUT);
    assertThat(browser.id("token").isDisplayed()).isTrue();
    assertThat(browser.driver().findElements(By.cssSelector("#keys tbody tr, .role"))).isEmpty();
  }

  @Test
  void anUnknownTokenIsRefusedAndAnotherMayBeGiven() {
    open();
    give("wrong-0123456789abcdef");
    browser.await("sign-in-note", "this node doesn't know the token", TIMEOUT);
    give("“" + READ + "”");
    browser.await("sign-in-note", "Remove any quotation marks", TIMEOUT);
    assertThat(browser.evaluate("sessionStorage.length")).isEqualTo(0L);
    give(READ);
    browser.await("connection", "live", TIMEOUT);
  }

  @Test
  void aReadersTokenShowsEverythingAndChangesNothing() {
    open();
    give(READ);
    browser.await("summary", "n1 leads", TIMEOUT);
    show("Keys");
    assertThat(browser.id("prefix").isDisplayed()).isTrue();
    browser.clickKey("vault/", TIMEOUT);
    browser.await("keys", "hunter2", TIMEOUT);
    assertThat(browser.id("put-open").isDisplayed()).isFalse();
    assertNothingIsOfferedToBeStopped();
    assertThat(browser.driver().findElements(By.cssSelector(".keep-writing, #start-writing")))
        .hasSize(3)
        .noneMatch(control -> control.isDisplayed());
    // The page must not ask for another token just because a permission is missing.
    assertThat(browser.id("token-form").isDisplayed()).isFalse();
  }

  @Test
  void aWritersTokenPutsAndStopsNothing() {
    open();
    give(WRITE);
    browser.await("summary", "n1 leads", TIMEOUT);
    show("Keys");
    put("writer", "yes");
    browser.await("keys-outcome", "Put at revision", TIMEOUT);
    browser.await("keys", "writer", TIMEOUT);
    assertNothingIsOfferedToBeStopped();
  }

  @Test
  void aTokenForChaosStopsRoles() {
    open();
    give(CHAOS);
    browser.await("summary", "n1 leads", TIMEOUT);
    stopLearner();
    browser.await("order-answer", "the learner of n1 is stopped", TIMEOUT);
    browser.await("document.querySelectorAll('.role[data-state=up]').length === 4", TIMEOUT);
  }

  @Test
  void theTokenIsStoredPerTab() {
    open();
    give(READ);
    browser.await("connection", "live", TIMEOUT);
    browser.driver().navigate().refresh();
    browser.await("connection", "live", TIMEOUT);
    Object elsewhere =
        browser.driver().executeScript("return localStorage.length + document.cookie.length");
    assertThat(elsewhere).isEqualTo(0L);
    assertThat(browser.id("token").getAttribute("value")).isEmpty();
  }

  @Test
  void aUserSeesOnlyPermittedKeysAndNothingOfThePreviousUser() throws Exception {
    addUser("ann");
    asRoot("POST", "/v3/lease/grant", "{'ID':10,'TTL':600}");
    asRoot("PUT", "/v1/kv/app/job/a?lease=a", "");
    asRoot("PUT", "/v1/kv/vault/job/a?lease=a", "");
    open();
    signIn("root", "wrong");
    browser.await("sign-in-note", "the password is wrong", TIMEOUT);
    signIn("root", PASSWORD);
    browser.await("summary", "n1 leads", TIMEOUT);
    openKey("vault/", "vault/key", "hunter2");

    browser.click("#sign-out");
    awaitSignedOut("vault");
    signIn("ann", PASSWORD);

    browser.await("keys", "^KeyValueapp.$", TIMEOUT);
    assertThat(browser.text("caller")).isEqualTo("ann");
    assertThat(browser.text("views")).doesNotContain("Cluster");
    openKey("app/", "app/greeting", "hello");
    put("new", "by ann");
    browser.await("entry-value", "by ann", TIMEOUT);
    show("Locks");
    browser.await("locks", "app.job", TIMEOUT);
    show("Usage");
    browser.await("usage", "app.*Total", TIMEOUT);
    assertThat(browser.driver().getPageSource()).doesNotContain("vault", "hunter2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"root", "app"})
  void whatAUserHasReadDisappearsWithTheUser(String role) throws Exception {
    String user = "deleted-" + role;
    if (role.equals("root")) {
      addUser(user, role);
    } else {
      addUser(user);
    }
    open();
    signIn(user, PASSWORD);
    openKey("app/", "app/greeting", "hello");

    asRoot("POST", "/v3/auth/user/delete", "{'name':'%s'}".formatted(user));

    awaitSignedOut("greeting");
    assertThat(browser.text("sign-in-note")).contains("withdrawn");
  }

  @Test
  void whatAUserHasReadDisappearsWithThePermission() throws Exception {
    addUser("bob");
    open();
    signIn("bob", PASSWORD);
    openKey("app/", "app/greeting", "hello");

    asRoot("POST", "/v3/auth/role/revoke", "{'role':'bob',%s}".formatted(APP));

    browser.await("document.getElementById('keys-note')?.textContent.includes('No keys')", TIMEOUT);
    assertThat(browser.text("caller")).isEqualTo("bob");
    assertThat(browser.driver().getPageSource()).doesNotContain("greeting", "hello");
  }

  private static void awaitSignedOut(String secret) {
    browser.await("document.getElementById('sign-in')?.checkVisibility()", TIMEOUT);
    assertThat(browser.driver().getPageSource()).doesNotContain(secret);
    assertThat(browser.driver().getCurrentUrl()).doesNotContain(secret);
    assertThat(browser.evaluate("sessionStorage.length")).isEqualTo(0L);
  }

  private static void signIn(String user, String password) {
    browser.fill("user", user);
    browser.fill("password", password + Keys.ENTER);
  }

  private static void openKey(String folder, String key, String value) {
    browser.await("document.getElementById('sign-out').checkVisibility()", TIMEOUT);
    show("Keys");
    browser.clickKey(folder, TIMEOUT);
    browser.clickKey(key, TIMEOUT);
    browser.await("entry-value", value, TIMEOUT);
  }

  /** Opens the page in a tab that has no token yet. */
  private static void open() {
    browser.driver().get(node.url() + "/");
    browser.driver().executeScript("sessionStorage.clear()");
    browser.driver().navigate().refresh();
    browser.await("!document.getElementById('sign-in').hidden", TIMEOUT);
  }

  private static void give(String token) {
    browser.fill("token", token);
    browser.driver().findElement(By.cssSelector("#token-form button")).click();
  }

  private static void put(String key, String value) {
    browser.await("document.getElementById('put-open').checkVisibility()", TIMEOUT);
    browser.id("put-open").click();
    browser.id("put-key").sendKeys(key);
    browser.id("put-value").sendKeys(value);
    browser.id("put-save").click();
  }

  private static void assertNothingIsOfferedToBeStopped() {
    show("Cluster");
    browser.await("document.querySelectorAll('.role[data-state=up]').length === 4", TIMEOUT);
    assertThat(browser.driver().findElements(By.cssSelector(".role:enabled, .node :enabled")))
        .isEmpty();
    assertThat(browser.id("stop-leader").isDisplayed()).isFalse();
    assertThat(browser.id("lose-quorum").isDisplayed()).isFalse();
    assertThat(browser.id("chaos-open").isDisplayed()).isFalse();
    assertThat(browser.id("chaos-hint").isDisplayed()).isFalse();
  }

  private static void show(String view) {
    browser.driver().findElement(By.linkText(view)).click();
  }

  private static void stopLearner() {
    show("Members");
    browser.await(
        "document.querySelectorAll('.role[data-state=up]:enabled').length === 4", TIMEOUT);
    browser.driver().findElement(By.cssSelector("[aria-label^='learner of n1']")).click();
    browser.id("downtime").clear();
    browser.id("downtime").sendKeys("500ms");
    browser.driver().findElement(By.cssSelector("#stop-dialog [value=stop]")).click();
  }
}
