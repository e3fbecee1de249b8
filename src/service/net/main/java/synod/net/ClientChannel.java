package synod.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.nio.channels.SocketChannel;

/** A client's socket, which reads only when its {@link Connection} allows it. */
final class ClientChannel extends NioSocketChannel {
  /** Whether the last write left output for which the socket had no room. */
  private boolean isFull;

  ClientChannel(Channel parent, SocketChannel socket) {
    super(parent, socket);
  }

  @Override
  protected int doReadBytes(ByteBuf buffer) throws Exception {
    return pipeline().first() instanceof Connection connection && connection.mayRead()
        ? super.doReadBytes(buffer)
        : 0;
  }

  /** A full socket takes more only if the client reads. A ping can wait long after that output. */
  @Override
  protected void doWrite(ChannelOutboundBuffer output) throws Exception {
    Object first = output.current();
    long written = output.currentProgress();
    super.doWrite(output);
    boolean hasAdvanced = output.current() != first || output.currentProgress() != written;
    if (isFull && hasAdvanced && pipeline().first() instanceof Connection connection) {
      connection.markAlive();
    }
    isFull = !output.isEmpty();
  }

  /** Reads without waiting for the next poll of the network. */
  void readNow() {
    if (isActive()) {
      unsafe().read();
    }
  }

  /** Writes the flushed output without waiting until the socket is reported as writable. */
  void writeNow() {
    unsafe().forceFlush();
  }
}
