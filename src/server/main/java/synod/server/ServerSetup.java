package synod.server;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** The settings and the shutdown sequence that the servers of all APIs have in common. */
public final class ServerSetup {
  /** Time that open requests have to complete when a server stops. */
  private static final Duration DRAIN_WITHIN = Duration.ofMillis(1500);

  /** Maximum number of connections that wait to be accepted. */
  private static final int BACKLOG = 1024;

  /**
   * Maximum length of a request line. The limit allows for a list request whose "prefix" and
   * "after" parameters are 4 KiB each before percent-encoding.
   */
  private static final int MAX_LINE_BYTES = 32 << 10;

  private ServerSetup() {}

  /** Returns new options with the common limits. */
  public static HttpServerOptions options() {
    return new HttpServerOptions()
        .setAcceptBacklog(BACKLOG)
        .setMaxInitialLineLength(MAX_LINE_BYTES)
        .setHttp2ClearTextEnabled(false)
        .setPerFrameWebSocketCompressionSupported(false)
        .setPerMessageWebSocketCompressionSupported(false);
  }

  /**
   * Registers a server with Akka's shutdown phases. First, the server stops accepting connections
   * and ends open-ended streams. Then, open requests get some time to complete.
   *
   * @param api the API's name in Akka's log
   * @param endStreams called on one of Akka's threads
   */
  public static void stopWith(
      ActorSystem<?> system, HttpServer server, String api, Runnable endStreams) {
    CompletableFuture<Done> closed = new CompletableFuture<>();
    CoordinatedShutdown shutdown = CoordinatedShutdown.get(system);
    shutdown.addTask(
        CoordinatedShutdown.PhaseServiceUnbind(),
        "close the " + api + " port",
        () -> {
          endStreams.run();
          server.shutdown(DRAIN_WITHIN).onComplete(done -> closed.complete(Done.done()));
          return CompletableFuture.completedFuture(Done.done());
        });
    shutdown.addTask(
        CoordinatedShutdown.PhaseServiceRequestsDone(),
        "finish " + api + " requests",
        () -> closed);
  }
}
