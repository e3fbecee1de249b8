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

  private ClientChannel(Channel parent, SocketChannel socket, Turns turns) {
    super(parent, socket);
    this.turns = turns;
  }

  /** Creates a listening socket that accepts client channels. */
  static NioServerSocketChannel acceptor(Turns turns) {
    return new NioServerSocketChannel() {
      @Override
      protected int doReadMessages(List<Object> accepted) throws IOException {
        SocketChannel socket = javaChannel().accept();
        if (socket == null) {
          return 0;
        }
        accepted.add(new ClientChannel(this, socket, turns));
        return 1;
      }
    };
  }

  @Override
  protected int doReadBytes(ByteBuf buffer) throws Exception {
    return turns.mayRead(this) ? super.doReadBytes(buffer) : 0;
  }

  /** Reads the input that had to wait for its turn. */
  void readNow() {
    if (isActive() && config().isAutoRead()) {
      unsafe().read();
    }
  }
}
