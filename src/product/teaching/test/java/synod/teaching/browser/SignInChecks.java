package synod.teaching.browser;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.teaching.browser.SecuredCluster.PASSWORD;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;

/**
 * Signs in and out at three real nodes. The subclasses choose the browser, and whether the nodes
 * use TLS. One test kills n1, so the others use only n2 and n3.
 */
@Tag("browser")
@Timeout(120)
abstract class SignInChecks {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final Duration TTL = Duration.ofSeconds(8);

  /** Everything that a script at the current address can find. */
  private static final String TRACES =
      "[document.documentElement.outerHTML, location.href, JSON.stringify([history.state, sessionStorage, localStorage]),"
          + " document.cookie, window.name, ...[...document.querySelectorAll('input, textarea')].map(field => field.value)].join()";

  private static SecuredCluster cluster;
  private static Tab tab;

  static void start(Path directory, boolean isFirefox, boolean hasTls) throws Exception {
    Assumptions.assumeTrue(
        isFirefox ? Firefox.isInstalled() : Browser.isInstalled(),
        isFirefox ? "no firefox-esr, or no geckodriver on the PATH" : "no Chromium");
    String settings = "synod.security.user-token-ttl = " + TTL.toSeconds() + "s";
    cluster = new SecuredCluster(directory, 3, hasTls, settings);
    cluster.start();
    Path profile = directory.resolve("profile");
    tab = isFirefox ? new Firefox(profile, 1280, 900) : new Browser(profile, 1280, 900);
  }

  static void stop() {
    try (SecuredCluster _ = cluster;
        Tab _ = tab) {
      cluster = null;
      tab = null;
    }
  }

  @Test
  void afterASignOutNoEntryOfTheHistoryGrantsOrShowsAnything() throws Exception {
    cluster.addUser("ann");
    cluster.asRoot("POST", "/v3/lease/grant", "{'ID':10,'TTL':600}");
    cluster.asRoot("PUT", "/v1/kv/app/job/a?lease=a", "holder");
    signInAt("n2", "root");
    String first = tab.driver().getCurrentUrl();
    openKey("vault/", "vault/key", "hunter2");
    tab.driver().navigate().refresh();
    tab.await("entry-value", "hunter2", TIMEOUT);
    tab.driver().get(cluster.node("n3").url() + "/#/keys?prefix=app/&key=app/greeting");
    signIn("ann");
    tab.await("entry-value", "hello", TIMEOUT);
    tab.driver().findElement(By.linkText("Locks")).click();
    tab.await("locks", "lease a", TIMEOUT);
    tab.click("#locks a");
    tab.await("entry-value", "holder", TIMEOUT);
    tab.driver().navigate().back();
    tab.driver().navigate().back();
    tab.await("entry-value", "hello", TIMEOUT);
    tab.driver().navigate().refresh();
    tab.await("entry-value", "hello", TIMEOUT);

    tab.click("#sign-out");

    awaitSignedOut("You have signed out");
    for (int step = 0; step < 2; step++) {
      tab.driver().navigate().forward();
      awaitSignedOut("You have signed out");
    }
    int steps = 0;
    for (; !first.equals(tab.driver().getCurrentUrl()); steps++) {
      tab.driver().navigate().back();
      awaitSignedOut("signed out|ends when you leave");
    }
    assertThat(steps).isEqualTo(6);
    tab.driver().navigate().refresh();
    awaitSignedOut("^$");
  }

  @Test
  void aWorkingUserKeepsSignInAndDraftThroughALateFailoverAndThenSignsOut() throws Exception {
    cluster.addUser("bob");
    signInAt("n2", "root");
    signInAt("n1", "bob");
    String unused = cluster.logIn("bob");
    Instant issued = Instant.now();
    beginDraft("app/failover");
    awaitTtlSince(issued);
    assertThat(cluster.accepts(unused)).as("a token as old as the sign-in").isFalse();

    cluster.node("n1").kill();

    tab.await("connection", "connected to .*:" + cluster.node("n2").config().clientPort(), TIMEOUT);
    tab.await("document.getElementById('keys').textContent.includes('app/')", TIMEOUT);
    assertThat(tab.text("caller")).isEqualTo("bob");
    assertDraft("app/failover");
    tab.click("#put-dialog [value=cancel]");

    tab.click("#sign-out");
    awaitSignedOut("You have signed out");
    signIn("bob");
    openKey("app/", "app/greeting", "hello");
    assertThat(tab.id("put-dialog").isDisplayed()).isFalse();
  }

  @Test
  void aDraftSurvivesANewRoleButNotTheLossOfItsKey() throws Exception {
    cluster.addUser("cid");
    cluster.addRole("more", "more/");
    signInAt("n3", "cid");
    openKey("app/", "app/greeting", "hello");
    beginDraft("app/role");

    cluster.grant("cid", "more");
    tab.await("page-note", "Your permissions have changed", TIMEOUT);
    assertDraft("app/role");
    assertThat(tab.evaluate("document.activeElement.id")).isEqualTo("put-value");
    assertThat(tab.evaluate("dispatchEvent(new Event('beforeunload', { cancelable: true }))"))
        .as("may be left without a question")
        .isEqualTo(false);

    cluster.revoke("cid", "app/");
    tab.await("page-note", "Your draft was discarded", TIMEOUT);
    assertThat(tab.text("caller")).isEqualTo("cid");
    assertNoTraces();
  }

  @Test
  void aDraftWaitsUnseenForItsUserAndForNoOther() throws Exception {
    cluster.addUser("dan");
    String changePassword = "{'name':'dan','password':'%s'}".formatted(PASSWORD);
    signInAt("n3", "dan");
    beginDraft("app/waits");

    cluster.asRoot("POST", "/v3/auth/user/changepw", changePassword);
    awaitSignedOut("withdrawn");
    assertThat(tab.text("draft-note")).contains("draft is kept");
    signIn("dan");
    assertDraft("app/waits");

    cluster.asRoot("POST", "/v3/auth/user/changepw", changePassword);
    awaitSignedOut("withdrawn");
    signIn("root");
    assertThat((String) tab.evaluate(TRACES)).doesNotContain("my words", "app/waits");
  }

  @Test
  void aDraftSurvivesTheExpiryOfAHiddenTab() throws Exception {
    signInAt("n2", "root");
    beginDraft("app/hidden");
    tab.setVisible(false);
    awaitTtlSince(Instant.now().plusSeconds(1));

    tab.setVisible(true);

    awaitSignedOut("has expired, because the page was hidden");
    signIn("root");
    assertDraft("app/hidden");
    tab.click("#put-save");
    tab.await("keys-outcome", "Put at revision", TIMEOUT);
    assertThat(cluster.asRoot("GET", "/v1/kv/app/hidden", "")).isEqualTo("my words");
  }

  /** A node cannot be asked whether a token has expired, because that would extend its life. */
  private static void awaitTtlSince(Instant use) {
    tab.await("the token's TTL", () -> Instant.now().isAfter(use.plus(TTL)), TIMEOUT);
  }

  private static void signInAt(String node, String user) {
    tab.driver().get("about:blank");
    tab.driver().get(cluster.node(node).url() + "/");
    signIn(user);
  }

  private static void signIn(String user) {
    tab.await("document.getElementById('sign-in').checkVisibility()", TIMEOUT);
    tab.fill("user", user);
    tab.fill("password", PASSWORD + Keys.ENTER);
    tab.await("caller", "^" + user + "$", TIMEOUT);
  }

  private static void openKey(String folder, String key, String value) {
    tab.driver().findElement(By.linkText("Keys")).click();
    tab.clickKey(folder, TIMEOUT);
    tab.clickKey(key, TIMEOUT);
    tab.await("entry-value", value, TIMEOUT);
  }

  private static void beginDraft(String key) {
    if (!tab.id("put-open").isDisplayed()) {
      tab.driver().findElement(By.linkText("Keys")).click();
    }
    tab.await("document.getElementById('put-open').checkVisibility()", TIMEOUT);
    tab.click("#put-open");
    tab.fill("put-key", key);
    tab.id("put-value").sendKeys("my words");
  }

  private static void assertDraft(String key) {
    assertThat(tab.id("put-dialog").isDisplayed()).isTrue();
    assertThat(tab.id("put-key").getDomProperty("value")).isEqualTo(key);
    assertThat(tab.id("put-value").getDomProperty("value")).isEqualTo("my words");
  }

  private static void awaitSignedOut(String reason) {
    tab.await("connection", "no access: sign in", TIMEOUT);
    tab.await("sign-in-note", reason, TIMEOUT);
    assertThat(tab.id("sign-in").isDisplayed()).isTrue();
    assertThat(tab.evaluate("sessionStorage.length + document.cookie.length")).isEqualTo(0L);
    assertNoTraces();
  }

  private static void assertNoTraces() {
    assertThat((String) tab.evaluate(TRACES))
        .doesNotContain("vault", "hunter2", "app/", "greeting", "hello", "my words", PASSWORD);
  }
}
