package synod.teaching.browser;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import org.openqa.selenium.By;
import synod.cli.local.LocalCluster;

/** The browser and the cluster that {@link LivePageIT} starts, and ways to use them. */
abstract class LivePageFixture {
  static final Duration TIMEOUT = Duration.ofSeconds(20);

  static LocalCluster cluster;
  static Browser browser;

  /** Makes the page's requests for a path wait for a promise, as on a slow network. */
  static void delay(String path, String promise) {
    browser
        .driver()
        .executeScript(
            "const send = fetch; fetch = async (url, options) => (url.includes('%s') && await %s, send(url, options))"
                .formatted(path, promise));
  }

  /**
   * Evaluates an expression now and after every drawing, and keeps the results in {@code samples}.
   * It can use {@code all(selector)}, the labels of the {@code messages} in flight, and the nodes'
   * initial {@code promises}.
   */
  static void sampleFrames(String expression) {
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

  static List<String> samples() {
    return ((String) browser.driver().executeScript("return samples.join('\\n')")).lines().toList();
  }

  static int top(String id) {
    return browser.id(id).getLocation().getY();
  }

  static void open(String node) {
    browser.driver().get(cluster.node(node).url() + "/");
    browser.await("connection", "live, from " + node, TIMEOUT);
    browser.await("summary", "all 3 acceptors are up", TIMEOUT);
    browser.await(
        "document.querySelectorAll('.role[data-state=up]:enabled').length === 12", TIMEOUT);
  }

  static void show(String view) {
    browser.driver().findElement(By.linkText(view)).click();
  }

  static String role(String node, String role) {
    return "document.querySelector(\"[aria-label^='" + role + " of " + node + "']\").dataset.state";
  }

  static String get(String node, String path) throws Exception {
    return send(HttpRequest.newBuilder(URI.create(cluster.node(node).url() + path)));
  }

  static void put(String node, String key, String value) throws Exception {
    send(
        HttpRequest.newBuilder(URI.create(cluster.node(node).url() + "/v1/kv/" + key))
            .PUT(HttpRequest.BodyPublishers.ofString(value)));
  }

  static void send(String method, String node, String path, String json) throws Exception {
    send(
        HttpRequest.newBuilder(URI.create(cluster.node(node).url() + path))
            .header("Content-Type", "application/json")
            .method(method, HttpRequest.BodyPublishers.ofString(json)));
  }

  static String send(HttpRequest.Builder request) throws Exception {
    return HttpClient.newHttpClient()
        .send(request.build(), HttpResponse.BodyHandlers.ofString())
        .body();
  }
}
