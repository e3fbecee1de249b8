package synod.net;

import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.io.IOException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import synod.access.loop.EventLoop;
import synod.logging.Log;
import synod.platform.concurrent.Causes;

/** A socket that accepts clients. Confined to the event loop. */
final class ListeningChannel extends NioServerSocketChannel {
  private static final Log LOG = Log.of(ListeningChannel.class);

  private final EventLoop loop;
  private final Backlog backlog;

  /** Whether connections bypass the backlog, so that probes never wait for a fleet. */
  private final boolean isMonitoring;

  ListeningChannel(EventLoop loop, Backlog backlog, boolean isMonitoring) {
    this.loop = loop;
    this.backlog = backlog;
    this.isMonitoring = isMonitoring;
  }

  /** Passes no message to Netty, because the backlog decides when a connection starts. */
  @Override
  protected int doReadMessages(List<Object> unused) throws IOException {
    for (int i = 0; i < Backlog.MAX_QUEUED; i++) {
      if (!isMonitoring && !backlog.hasRoom()) {
        config().setAutoRead(false);
        loop.after(Backlog.PAUSE, () -> config().setAutoRead(isRegistered()));
        break;
      }
      SocketChannel socket = javaChannel().accept();
      if (socket == null) {
        break;
      } else if (isMonitoring) {
        start(socket);
      } else {
        backlog.add(this, socket);
      }
    }
    return 0;
  }

  /** Begins to serve a connection. */
  void start(SocketChannel socket) {
    pipeline().fireChannelRead(new ClientChannel(this, socket));
  }

  @Override
  protected void doClose() throws Exception {
    backlog.remove(this).forEach(Backlog::close);
    super.doClose();
  }

  /** Starts all waiting connections, including those that the kernel would reset, and closes. */
  CompletableFuture<Void> stop() {
    CompletableFuture<Void> stopped = new CompletableFuture<>();
    Runnable finish =
        () -> {
          acceptRestAndClose().forEach(this::start);
          backlog.remove(this).forEach(this::start);
          close();
          stopped.complete(null);
        };
    // A socket that is registered with a selector would keep listening until the next poll.
    deregister().addListener(done -> loop.after(Duration.ZERO, finish));
    return stopped;
  }

  private List<SocketChannel> acceptRestAndClose() {
    List<SocketChannel> rest = new ArrayList<>();
    try (ServerSocketChannel port = javaChannel()) {
      for (SocketChannel next = port.accept(); next != null; next = port.accept()) {
        rest.add(next);
        if (rest.size() > Backlog.MAX_WAITING) {
          break;
        }
      }
    } catch (IOException e) {
      LOG.debug("could not accept the last connections: {}", Causes.message(e));
    }
    return rest;
  }
}
