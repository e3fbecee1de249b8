package synod.teaching.browser;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.teaching.browser.SecuredCluster.CHAOS;
import static synod.teaching.browser.SecuredCluster.PASSWORD;
import static synod.teaching.browser.SecuredCluster.READ;
import static synod.teaching.browser.SecuredCluster.WRITE;

import java.nio.file.Path;
import java.time.Duration;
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

/** Tests the live page of a node with TLS, tokens and users, with each kind of permission. */
@Tag("browser")
@Timeout(120)
class LivePageTokensIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  @TempDir private static Path directory;
  private static SecuredCluster cluster;
  private static Browser browser;

  @BeforeAll
  static void start() throws Exception {
    Assumptions.assumeTrue(Browser.isInstalled(), "no Chromium");
    cluster = new SecuredCluster(directory, 1, true, "");
    cluster.start();
    browser = new Browser(directory.resolve("profile"), 1280, 900);
  }

  @AfterAll
  static void stop() {
    if (browser != null) {
      browser.close();
    }
    if (cluster != null) {
      cluster.close();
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
  void theTokenSurvivesAReloadAndIsStoredNowhere() {
    open();
    give(READ);
    browser.await("connection", "live", TIMEOUT);
    browser.driver().navigate().refresh();
    browser.await("connection", "live", TIMEOUT);
    Object elsewhere =
        browser
            .driver()
            .executeScript(
                "return sessionStorage.length + localStorage.length + document.cookie.length");
    assertThat(elsewhere).isEqualTo(0L);
    assertThat(browser.id("token").getAttribute("value")).isEmpty();
  }

  @Test
  void aTokenThatNoNodeHasConfirmedSinceAReloadCanBeSignedOut() {
    open();
    give(READ);
    browser.await("connection", "live", TIMEOUT);
    browser.block("*/v1/*");
    try {
      browser.driver().navigate().refresh();
      assertThat(browser.id("sign-out").isDisplayed()).isTrue();
      browser.click("#sign-out");
    } finally {
      browser.block();
    }
    browser.await("connection", "no access: sign in", TIMEOUT);
  }

  @Test
  void aReloadThatLosesTheTokenSaysSo() {
    open();
    give(READ);
    browser.await("connection", "live", TIMEOUT);
    browser.evaluate("addEventListener('pagehide', () => document.cookie = 'synod-reload=')");

    browser.driver().navigate().refresh();

    browser.await("connection", "no access: sign in", TIMEOUT);
    assertThat(browser.text("sign-in-note")).contains("did not survive the reload");
  }

  @Test
  void theBrowsersListOfRequestsNamesNoKeyAfterASignOut() {
    open();
    give(READ);
    browser.await("connection", "live", TIMEOUT);
    show("Usage");
    browser.await("usage", "vault", TIMEOUT);
    browser.driver().findElement(By.xpath("//*[@id='usage']//button[.='vault/']")).click();
    browser.await("usage", "vault.key", TIMEOUT);

    browser.click("#sign-out");

    awaitSignedOut("vault");
    assertThat((String) browser.evaluate("performance.getEntries().map(({ name }) => name).join()"))
        .doesNotContain("vault");
  }

  @Test
  void aUserSeesOnlyPermittedKeysAndNothingOfThePreviousUser() throws Exception {
    cluster.addUser("ann");
    cluster.asRoot("POST", "/v3/lease/grant", "{'ID':10,'TTL':600}");
    cluster.asRoot("PUT", "/v1/kv/app/job/a?lease=a", "");
    cluster.asRoot("PUT", "/v1/kv/vault/job/a?lease=a", "");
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
      cluster.addUser(user, role);
    } else {
      cluster.addUser(user);
    }
    open();
    signIn(user, PASSWORD);
    openKey("app/", "app/greeting", "hello");

    cluster.asRoot("POST", "/v3/auth/user/delete", "{'name':'%s'}".formatted(user));

    awaitSignedOut("greeting");
    assertThat(browser.text("sign-in-note")).contains("withdrawn");
  }

  @Test
  void whatAUserHasReadDisappearsWithThePermission() throws Exception {
    cluster.addUser("bob");
    open();
    signIn("bob", PASSWORD);
    openKey("app/", "app/greeting", "hello");

    cluster.revoke("bob", "app/");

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
    browser.driver().get("about:blank");
    browser.driver().get(cluster.node("n1").url() + "/");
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
