package synod.server;

import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.http.HttpServer;
import io.vertx.core.impl.transports.TransportInternal;
import io.vertx.core.net.SocketAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * The single thread that serves all connections and requests. State that belongs to it needs no
 * lock; nothing on it may block.
 */
public final class EventLoop implements Executor {
  private final Vertx vertx;
  private final Context context;
  private volatile Thread thread;

  public EventLoop() {
    vertx =
        Vertx.builder()
            .withTransport(new TransportInternal("nio", true, null, new Sockets()))
            .with(
                new VertxOptions()
                    .setEventLoopPoolSize(1)
                    // Gets no tasks, and its thread starts with the first one.
                    .setWorkerPoolSize(1)
                    // For the handshakes of TLS: one thread, so that a crowd of them leaves others
                    // time.
                    .setInternalBlockingPoolSize(1)
                    .setFileSystemOptions(
                        new FileSystemOptions()
                            .setFileCachingEnabled(false)
                            .setClassPathResolvingEnabled(false)))
            .build();
    context = vertx.getOrCreateContext();
    context.runOnContext(started -> thread = Thread.currentThread());
  }

  public Vertx vertx() {
    return vertx;
  }

  /**
   * Runs a task on the thread: immediately if the caller is on it, otherwise soon. After the server
   * has stopped, the caller runs it: no connections are left that it could disturb.
   */
  @Override
  public void execute(Runnable task) {
    if (Thread.currentThread() == thread) {
      task.run();
      return;
    }
    try {
      context.runOnContext(now -> task.run());
    } catch (RejectedExecutionException e) {
      task.run();
    }
  }

  /** Runs a task after those that the thread has queued now. */
  public void next(Runnable task) {
    try {
      context.runOnContext(now -> task.run());
    } catch (RejectedExecutionException e) {
      task.run();
    }
  }

  /**
   * Makes a server listen, with all its connections on this thread.
   *
   * @return the port
   */
  public CompletionStage<Integer> listen(HttpServer server, InetSocketAddress address) {
    CompletableFuture<Integer> port = new CompletableFuture<>();
    execute(
        () ->
            server
                .listen(SocketAddress.inetSocketAddress(address))
                .onSuccess(listening -> port.complete(listening.actualPort()))
                .onFailure(port::completeExceptionally));
    return port;
  }

  /** Closes the remaining connections and ends the thread. */
  public void close() {
    vertx.close();
  }

  /** Runs a task on the thread after this delay. */
  public void after(Duration delay, Runnable task) {
    vertx.setTimer(Math.max(1, delay.toMillis()), id -> task.run());
  }
}
