package synod.server.net;

import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.io.IOException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import synod.log.Log;
import synod.server.EventLoop;

/** A socket that accepts clients. Confined to the event loop. */
final class ListeningChannel extends NioServerSocketChannel {
  private static final Log LOG = Log.of(ListeningChannel.class);

  /** Maximum number of connections that wait to be accepted. */
  static final int BACKLOG = 4096;

  private static final Duration PAUSE = Duration.ofMillis(2);

  private final EventLoop loop;
  private final BooleanSupplier mayAccept;

  ListeningChannel(EventLoop loop, BooleanSupplier mayAccept) {
    this.loop = loop;
    this.mayAccept = mayAccept;
  }

  @Override
  protected int doReadMessages(List<Object> accepted) throws IOException {
    if (!mayAccept.getAsBoolean()) {
      config().setAutoRead(false);
      loop.after(PAUSE, () -> config().setAutoRead(isRegistered()));
      return 0;
    }
    SocketChannel socket = javaChannel().accept();
    if (socket == null) {
      return 0;
    }
    accepted.add(new ClientChannel(this, socket));
    return 1;
  }

  /** Accepts the connections in the backlog, which the kernel would reset, and closes the port. */
  CompletableFuture<Void> stop() {
    CompletableFuture<Void> stopped = new CompletableFuture<>();
    Runnable finish =
        () -> {
          acceptRestAndClose().forEach(pipeline()::fireChannelRead);
          close();
          stopped.complete(null);
        };
    // A socket that is registered with a selector would keep listening until the next poll.
    deregister().addListener(done -> loop.after(Duration.ZERO, finish));
    return stopped;
  }

  private List<ClientChannel> acceptRestAndClose() {
    List<SocketChannel> rest = new ArrayList<>();
    try (ServerSocketChannel port = javaChannel()) {
      for (SocketChannel next = port.accept(); next != null; next = port.accept()) {
        rest.add(next);
        if (rest.size() > BACKLOG) {
          break;
        }
      }
    } catch (IOException e) {
      LOG.debug("could not accept the last connections: {}", e.toString());
    }
    return rest.stream().map(socket -> new ClientChannel(this, socket)).toList();
  }
}
