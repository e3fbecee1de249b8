package synod.server.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.nio.channels.SocketChannel;

/** A client's socket, which reads only when its {@link Connection} allows it. */
final class ClientChannel extends NioSocketChannel {
  ClientChannel(Channel parent, SocketChannel socket) {
    super(parent, socket);
  }

  @Override
  protected int doReadBytes(ByteBuf buffer) throws Exception {
    return pipeline().first() instanceof Connection connection && connection.mayRead()
        ? super.doReadBytes(buffer)
        : 0;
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
