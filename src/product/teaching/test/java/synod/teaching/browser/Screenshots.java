package synod.teaching.browser;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.openqa.selenium.By;
import synod.cli.local.LocalCluster;
import synod.cli.local.LocalNode;
import synod.cli.local.NodeLauncher;
import synod.node.config.Ports;
import synod.teaching.sandbox.PageServer;
import synod.teaching.sandbox.SandboxPage;
import synod.testsupport.Background;

/**
 * Takes the screenshots in docs/images. Starts real five-process clusters and follows the steps of
 * docs/learn/tutorial.md in their web UI. Usage: Screenshots WORK DIRECTORY
 */
public final class Screenshots {
  private static final String PLOTTED =
      "document.querySelector('.pair').hidden || document.querySelectorAll('.uplot').length === 2";

  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Duration START_TIMEOUT = Duration.ofSeconds(100);
  private static final HttpClient HTTP = HttpClient.newHttpClient();

  /**
   * Makes the minimum election timeout nearly equal to the maximum, so that several candidates
   * campaign at once.
   */
  private static final String DUEL = "synod.timing.retransmit-interval = 1 ms\n";

  /** Duration of the workload that fills the charts before the page is opened. */
  private static final Duration LOAD = Duration.ofSeconds(120);

  /** How long the moving picture shows each state of the cluster. */
  private static final Duration SCENE = Duration.ofSeconds(5);

  private static final int MOST_DUELS = 20;

  private final Browser browser;
  private final LocalCluster cluster;
  private final Path pictures;

  private Screenshots(Browser browser, LocalCluster cluster, Path pictures) {
    this.browser = browser;
    this.cluster = cluster;
    this.pictures = pictures;
  }

  public static void main(String[] arguments) throws Exception {
    Path work = Path.of(arguments[0]);
    Path pictures = Files.createDirectories(Path.of(arguments[1]));
    try (Browser browser = new Browser(work.resolve("profile"), 1280, 900)) {
      with(browser, work.resolve("film"), "", pictures, Screenshots::film);
      with(browser, work.resolve("busy"), "", pictures, Screenshots::overview);
      with(browser, work.resolve("usual"), "", pictures, Screenshots::walk);
      with(browser, work.resolve("duel"), DUEL, pictures, Screenshots::duel);
      sandbox(browser, pictures.resolve("sandbox.png"));
    }
  }

  private static void sandbox(Browser browser, Path file) throws Exception {
    try (PageServer server = SandboxPage.serve()) {
      browser.driver().get(server.url());
      browser.await("stepper", "B restarts", TIMEOUT);
      browser.id("play").click();
      browser.await("broken", "Lost: w1", TIMEOUT);
      browser.screenshot(file, "title", "why");
      System.out.println(file);
    }
  }

  private interface Scenes {
    void play(Screenshots screenshots) throws Exception;
  }

  private static void with(
      Browser browser, Path directory, String settings, Path pictures, Scenes scenes)
      throws Exception {
    LocalCluster cluster =
        LocalCluster.create(directory, Ports.free(5), settings, NodeLauncher.BESIDE_OTHERS);
    try {
      cluster.start(START_TIMEOUT, System.err::println);
      scenes.play(new Screenshots(browser, cluster, pictures));
    } finally {
      cluster.nodes().forEach(LocalNode::kill);
    }
  }

  /** Records the README's moving picture, in which writes go on while roles fail and return. */
  private void film() throws Exception {
    String leader = leader();
    List<String> followers = names().stream().filter(name -> !name.equals(leader)).toList();
    open(followers.get(0));
    view("Cluster");
    show(1000, "light");
    // A small window is drawn faster. Its scroll bar and the next section would be in the picture.
    browser.size(1000, 700);
    browser
        .driver()
        .executeScript(
            "document.documentElement.style.overflow = document.getElementById('player').style.visibility = 'hidden'");
    browser.allowMotion();
    browser.driver().findElement(By.cssSelector(".keep-writing input")).click();
    browser.leave();
    browser.await("document.querySelectorAll('.slot[data-state=applied]').length >= 4", TIMEOUT);

    Film film = new Film(browser, "summary", cluster.directory());
    film.record("all 5 acceptors are up", SCENE, TIMEOUT);
    stop(followers.get(1), "acceptor", "2m");
    stop(followers.get(3), "acceptor", "2m");
    film.record("2 of 5 acceptors are down", SCENE, TIMEOUT);
    stop(leader, "proposer", "2m");
    film.record("(?!" + leader + ")n. leads", SCENE, TIMEOUT);
    order(leader, "restart", "{\"role\":\"proposer\"}");
    for (String node : List.of(followers.get(1), followers.get(3))) {
      order(node, "restart", "{\"role\":\"acceptor\"}");
    }
    film.record("all 5 acceptors are up", SCENE, TIMEOUT);
    film.save(pictures.resolve("failures.gif"));
  }

  private void overview() throws Exception {
    String follower = follower();
    String leader = leader();
    CompletableFuture<Void> done = new CompletableFuture<>();
    CompletableFuture<Void> writer =
        Background.run(
            () -> {
              for (int i = 0; !done.isDone(); i++) {
                HTTP.sendAsync(put(leader, "/v1/kv/order/" + i, "1"), BodyHandlers.ofString())
                    .join();
                LockSupport.parkNanos(20_000_000);
              }
            });
    try {
      Thread.sleep(LOAD.toMillis());
      open(leader);
      view("Cluster");
      stop(follower, "acceptor", "60s");
      browser.await("summary", "1 of 5 acceptors is down", TIMEOUT);
      browser.await("document.querySelectorAll('.slot .down').length >= 5", TIMEOUT);
      take("page", "summary", "rate-plot", 1280, "light");
      take("page-narrow", "picture", "player", 390, "dark");
      view("Members");
      take("members", "members", "members", 1280, "light");
    } finally {
      done.complete(null);
      writer.join();
    }
  }

  private void walk() throws Exception {
    open(follower());
    browser.await("summary", "all 5 acceptors are up", TIMEOUT);
    browser.await("chaos-state", "off", TIMEOUT);
    write("capital/france", "Paris");
    write("capital/norway", "Oslo");
    URI france = URI.create(cluster.node("n1").url() + "/v1/kv/capital/france");
    expect(HTTP.send(HttpRequest.newBuilder(france).DELETE().build(), BodyHandlers.ofString()));
    select("capital/norway");
    take("start", "summary", "diagram", 1280, "light");
    follow();
    take("phase-2", "diagram", "diagram", 1000, "light");

    String first = leader();
    stop(first, "proposer", "5s");
    browser.await(
        "!document.getElementById('summary').textContent.match(/" + first + " leads|new leader/)",
        TIMEOUT);
    write("capital/poland", "Warsaw");
    select("capital/poland");
    take("phase-1", "diagram", "diagram", 1000, "light");

    browser.await("document.querySelectorAll('.role[data-state=up]').length === 20", TIMEOUT);

    stop("n1", "acceptor", "2m");
    stop("n2", "acceptor", "2m");
    browser.await("summary", "2 of 5 acceptors are down", TIMEOUT);
    view("Cluster");
    write("capital/sweden", "Stockholm");
    awaitSettled("sweden");
    take("two-down", "summary", "summary", 1000, "light");

    browser.id("lose-quorum").click();
    // A leader without a quorum soon steps down, and that is the state that a reader sees.
    browser.await("latest", "2 of 3 votes. It waits", TIMEOUT);
    browser.await("!document.querySelector('.node[data-leader=true], .message')", TIMEOUT);
    take("no-quorum", "summary", "summary", 1000, "light");
    browser.await("latest", "chose slot", TIMEOUT);
    for (String node : List.of("n1", "n2")) {
      order(node, "restart", "{\"role\":\"acceptor\"}");
    }
    browser.await("document.querySelectorAll('.role[data-state=up]').length === 20", START_TIMEOUT);

    String cutOff = leader();
    String observer = follower();
    open(observer);
    browser.await("summary", cutOff + " leads", TIMEOUT);
    cluster.node(cutOff).pause();
    browser.await("summary", "n. leads, .* down .n.", TIMEOUT);
    view("Cluster");
    expect(HTTP.send(put(observer, "/v1/kv/capital/finland", "Helsinki"), BodyHandlers.ofString()));
    awaitSettled("finland");
    take("cut-off", "summary", "summary", 1000, "light");
    browser.id("election").click();
    browser.await(
        "a prepare",
        () -> {
          browser.id("forward").click();
          return browser.text("step").contains("prepares");
        },
        TIMEOUT);
    take("rewind", "summary", "player", 1000, "light");
    browser.id("live").click();
    cluster.node(cutOff).resume();
    // The other nodes can miss the first reports of a node that is still reconnecting.
    open(cutOff);
    browser.await("news", "^((?!leads at).)*" + cutOff + " steps down", TIMEOUT);
    browser.await("summary", "all 5 acceptors are up", TIMEOUT);
    take("cut-off-returns", "timeline", "timeline", 1000, "light");

    write("capital/brazil", "Rio de Janeiro");
    write("capital/brazil", "Brasília");
    view("Keys");
    browser.clickKey("capital/", TIMEOUT);
    browser.clickKey("capital/brazil", TIMEOUT);
    browser.await("document.body.innerText.includes('Rio de Janeiro')", TIMEOUT);
    take("keys", 1000, "light");
  }

  private void duel() throws Exception {
    open("n1");
    for (int i = 0; i < MOST_DUELS && !isDuel(); i++) {
      browser.await("summary", "leads, and all 5 acceptors are up", TIMEOUT);
      browser.await("document.querySelectorAll('.role[data-state=up]').length === 20", TIMEOUT);
      stop(leader(), "proposer", "2s");
      browser.await("document.querySelectorAll('.role[data-state=down]').length === 1", TIMEOUT);
      browser.await("summary", "n. leads", TIMEOUT);
    }
    // The list is too short to show a whole duel without scrolling.
    browser.driver().executeScript("document.getElementById('news').style.maxHeight = '294px'");
    take("duel", "timeline", "timeline", 1000, "light");
  }

  /** Whether two candidates campaigned at the same time, other than in the first election. */
  private boolean isDuel() {
    Object news =
        browser.driver().executeScript("return document.getElementById('news').textContent");
    return ((String) news)
        .matches("(?s).*prepares ballot (?!1\\.)(\\d+)\\..*prepares ballot \\1\\..*");
  }

  private void open(String node) {
    // This call also requests reduced motion, so that the page shows a traced write without
    // animation.
    browser.colours("light");
    browser.driver().get(cluster.node(node).url() + "/#/paxos");
    browser.await("connection", "live, from " + node, TIMEOUT);
  }

  /** Waits until the Cluster view shows the slot of a key, and all of its messages have arrived. */
  private void awaitSettled(String key) {
    browser.await("strip", key, TIMEOUT);
    browser.await("!document.querySelector('.message')", TIMEOUT);
  }

  private void view(String name) {
    browser.driver().findElement(By.linkText(name)).click();
  }

  /** Performs a write and shows the sequence of messages that the write causes. */
  private void follow() {
    replay(() -> browser.id("follow").click());
  }

  /** Shows the messages of the slot that has written a key. */
  private void select(String key) {
    String click =
        "[...document.querySelectorAll('.slot[data-state=applied]')]"
            + ".some(slot => slot.textContent.includes('%s') && (slot.click(), true))";
    replay(() -> browser.await(click.formatted(key), TIMEOUT));
  }

  private void replay(Runnable click) {
    browser.driver().executeScript("document.getElementById('motion-note').textContent = ''");
    click.run();
    browser.await("motion-note", "Slot .* steps", TIMEOUT);
  }

  private void write(String key, String value) throws Exception {
    expect(HTTP.send(put("n1", "/v1/kv/" + key, value), BodyHandlers.ofString()));
  }

  private void take(String name, String first, String last, int width, String scheme) {
    show(width, scheme);
    Path file = pictures.resolve(name + ".png");
    browser.screenshot(file, first, last);
    System.out.println(file);
  }

  private void take(String name, int width, String scheme) {
    show(width, scheme);
    Path file = pictures.resolve(name + ".png");
    browser.screenshot(file);
    System.out.println(file);
  }

  /**
   * Makes the window tall enough for any page. Also moves the mouse away, because hovering pauses
   * the log view.
   */
  private void show(int width, String scheme) {
    browser.colours(scheme);
    browser.size(width, 4500);
    browser.leave();
    // After a change of colours or width, plots are rebuilt at the next redraw.
    browser.await(PLOTTED, TIMEOUT);
    browser.driver().executeAsyncScript("const done = arguments[0]; setTimeout(done, 600)");
    browser.await(PLOTTED, TIMEOUT);
  }

  /** On a busy machine, an election may be in progress at any moment. */
  private String leader() {
    AtomicReference<Optional<LocalNode>> found = new AtomicReference<>(Optional.empty());
    browser.await(
        "a leader", () -> found.updateAndGet(last -> cluster.leader()).isPresent(), TIMEOUT);
    return found.get().orElseThrow().name();
  }

  private String follower() {
    String leader = leader();
    return names().stream().filter(name -> !name.equals(leader)).findFirst().orElseThrow();
  }

  private List<String> names() {
    return cluster.nodes().stream().map(LocalNode::name).toList();
  }

  private void stop(String node, String role, String downtime) throws Exception {
    order(node, "kill", "{\"role\":\"%s\",\"downtime\":\"%s\"}".formatted(role, downtime));
  }

  private void order(String node, String action, String body) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(cluster.node(node).url() + "/v1/chaos/" + action))
            .header("Content-Type", "application/json")
            .POST(BodyPublishers.ofString(body))
            .build();
    expect(HTTP.send(request, BodyHandlers.ofString()));
  }

  private HttpRequest put(String node, String path, String value) {
    return HttpRequest.newBuilder(URI.create(cluster.node(node).url() + path))
        .PUT(BodyPublishers.ofString(value))
        .build();
  }

  private static void expect(HttpResponse<String> response) {
    if (response.statusCode() >= 300) {
      throw new IllegalStateException(response.uri() + ": " + response.body());
    }
  }
}
