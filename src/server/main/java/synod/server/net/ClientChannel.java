package synod.server.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.util.List;

/** A client's socket, which reads only when {@link Turns} allows it. */
final class ClientChannel extends NioSocketChannel {
  private final Turns turns;
  private boolean isUnread = true;

  ClientChannel(Channel parent, SocketChannel socket, Turns turns) {
    super(parent, socket);
    this.turns = turns;
  }

  /** Creates a listening socket that accepts client channels. */
  static NioServerSocketChannel acceptor(Connections table) {
    return new NioServerSocketChannel() {
      @Override
      protected int doReadMessages(List<Object> accepted) throws IOException {
        SocketChannel socket = table.mayAccept() ? javaChannel().accept() : null;
        if (socket == null) {
          return 0;
        }
        accepted.add(new ClientChannel(this, socket, table.turns));
        return 1;
      }
    };
  }

  @Override
  protected int doReadBytes(ByteBuf buffer) throws Exception {
    if (!turns.mayRead(this)) {
      return 0;
    }
    isUnread = false;
    return super.doReadBytes(buffer);
  }

  boolean isUnread() {
    return isUnread;
  }

  /** Reads the input that had to wait for its turn. */
  void readNow() {
    if (isActive() && config().isAutoRead()) {
      unsafe().read();
    }
  }
}
