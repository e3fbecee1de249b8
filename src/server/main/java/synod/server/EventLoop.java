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
 * The single thread that serves all connections and requests. State that is confined to it needs no
 * lock. Code that runs on it must not block.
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
                    // The worker pool gets no tasks, so its thread is never started.
                    .setWorkerPoolSize(1)
                    // Use one thread for TLS handshakes, so that a burst of handshakes leaves CPU
                    // time for other work.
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
   * Runs a task on the event loop. The task runs immediately if the caller is on the event loop,
   * and is queued otherwise. After the server has stopped, the task runs on the calling thread,
   * which is safe because no connections remain.
   */
  @Override
  public void execute(Runnable task) {
    if (Thread.currentThread() == thread) {
      task.run();
    } else {
      next(task);
    }
  }

  /** Runs a task after the tasks that are already queued. */
  public void next(Runnable task) {
    try {
      context.runOnContext(now -> task.run());
    } catch (RejectedExecutionException e) {
      task.run();
    }
  }

  /**
   * Starts a server whose connections are all served by this thread.
   *
   * @return the bound port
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

  /** Runs a task on the event loop after the given delay. */
  public void after(Duration delay, Runnable task) {
    vertx.setTimer(Math.max(1, delay.toMillis()), id -> task.run());
  }
}
