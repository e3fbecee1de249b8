package synod.page;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import synod.access.users.CorsPolicy;
import synod.api.http.io.HttpResponse;
import synod.api.http.io.Problem;

/**
 * Serves the live page's files from the class path. The page's Content-Security-Policy allows only
 * scripts from these files, no external resources, and connections only to the nodes of this
 * cluster.
 */
public final class PageHandler {
  private static final String DIRECTORY = "/synod/page/";
  private static final String CSS = "text/css; charset=UTF-8";
  private static final String JAVASCRIPT = "application/javascript; charset=UTF-8";

  /** The only files that are served, regardless of what else is on the class path. */
  private static final Map<String, String> FILES =
      Map.ofEntries(
          Map.entry("index.html", "text/html; charset=UTF-8"),
          Map.entry("page.css", CSS),
          Map.entry("uPlot.min.css", CSS),
          Map.entry("uPlot.esm.js", JAVASCRIPT),
          Map.entry("api.js", JAVASCRIPT),
          Map.entry("ballots.js", JAVASCRIPT),
          Map.entry("bars.js", JAVASCRIPT),
          Map.entry("board.js", JAVASCRIPT),
          Map.entry("connection.js", JAVASCRIPT),
          Map.entry("handover.js", JAVASCRIPT),
          Map.entry("lifetime.js", JAVASCRIPT),
          Map.entry("page.js", JAVASCRIPT),
          Map.entry("pager.js", JAVASCRIPT),
          Map.entry("places.js", JAVASCRIPT),
          Map.entry("signin.js", JAVASCRIPT),
          Map.entry("controls.js", JAVASCRIPT),
          Map.entry("dom.js", JAVASCRIPT),
          Map.entry("bytes.js", JAVASCRIPT),
          Map.entry("parts.js", JAVASCRIPT),
          Map.entry("session.js", JAVASCRIPT),
          Map.entry("editor.js", JAVASCRIPT),
          Map.entry("entry.js", JAVASCRIPT),
          Map.entry("locks.js", JAVASCRIPT),
          Map.entry("pace.js", JAVASCRIPT),
          Map.entry("store.js", JAVASCRIPT),
          Map.entry("value.js", JAVASCRIPT),
          Map.entry("flights.js", JAVASCRIPT),
          Map.entry("keys.js", JAVASCRIPT),
          Map.entry("leases.js", JAVASCRIPT),
          Map.entry("main.js", JAVASCRIPT),
          Map.entry("model.js", JAVASCRIPT),
          Map.entry("player.js", JAVASCRIPT),
          Map.entry("plots.js", JAVASCRIPT),
          Map.entry("recorder.js", JAVASCRIPT),
          Map.entry("picture.js", JAVASCRIPT),
          Map.entry("seen.js", JAVASCRIPT),
          Map.entry("sequence.js", JAVASCRIPT),
          Map.entry("stream.js", JAVASCRIPT),
          Map.entry("strip.js", JAVASCRIPT),
          Map.entry("summary.js", JAVASCRIPT),
          Map.entry("timeline.js", JAVASCRIPT),
          Map.entry("usage.js", JAVASCRIPT),
          Map.entry("views.js", JAVASCRIPT),
          Map.entry("writer.js", JAVASCRIPT),
          Map.entry("members.js", JAVASCRIPT));

  private final CorsPolicy cors;

  /** A cache of the files' contents, filled on first use. */
  private final Map<String, byte[]> read = new ConcurrentHashMap<>();

  private final Executor blocking;

  /**
   * @param blocking the executor that reads the files
   */
  public PageHandler(CorsPolicy cors, Executor blocking) {
    this.blocking = blocking;
    this.cors = cors;
  }

  /** The policy names the current members, so it is built for each response. */
  private String policy() {
    return "default-src 'none'; script-src 'self'; style-src 'self'; img-src data:; connect-src 'self' "
        + String.join(" ", cors.all())
        + "; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";
  }

  public CompletionStage<HttpResponse> file(String name) {
    String type = FILES.get(name);
    if (type == null) {
      throw new Problem(Problem.Type.NOT_FOUND, "there is nothing at this path");
    }
    byte[] known = read.get(name);
    return known == null
        ? CompletableFuture.supplyAsync(
            () -> response(type, read.computeIfAbsent(name, PageHandler::bytes)), blocking)
        : CompletableFuture.completedFuture(response(type, known));
  }

  private HttpResponse response(String type, byte[] bytes) {
    return HttpResponse.create()
        .addHeader("Content-Security-Policy", policy())
        .addHeader("X-Content-Type-Options", "nosniff")
        .addHeader("Referrer-Policy", "no-referrer")
        .addHeader("Cache-Control", "no-cache")
        .withEntity(type, bytes);
  }

  private static byte[] bytes(String name) {
    try (InputStream in = PageHandler.class.getResourceAsStream(DIRECTORY + name)) {
      if (in == null) {
        throw new IllegalStateException(DIRECTORY + name + " is not on the class path");
      }
      return in.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
