package synod.teaching.browser;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.By;

/** Tests how the page shows and writes keys and leases. */
abstract class KeysChecks extends LivePageFixture {

  @Test
  @Tag("nightly")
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

  private static void grant(String lease) throws Exception {
    send(
        "POST", "n2", "/v3/lease/grant", "{\"TTL\":3600,\"ID\":" + Long.parseLong(lease, 16) + "}");
  }

  private static void revoke(String lease) throws Exception {
    send("POST", "n2", "/v3/lease/revoke", "{\"ID\":" + Long.parseLong(lease, 16) + "}");
  }
}
