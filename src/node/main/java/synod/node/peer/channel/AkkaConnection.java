package synod.node.peer.channel;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.CorruptedFrameException;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.log.Log;

/**
 * Forwards an inbound Akka remoting (Artery) connection to this node's Akka listener on the
 * loopback interface. The stream consists of {@code AKKA}, a stream id, and then each frame's
 * length and content.
 *
 * <p>Akka's own reader loops forever on an invalid length, and buffers any number of incomplete
 * frames. This class therefore forwards only complete frames of a valid length.
 */
final class AkkaConnection extends ByteToMessageDecoder {
  private static final Log LOG = Log.of(AkkaConnection.class);

  /**
   * The ASCII bytes of {@code AKKA}. Read as a frame length, this number exceeds the limit for peer
   * channels.
   */
  static final int MAGIC = 0x414b4b41;

  private static final int HEADER_BYTES = Integer.BYTES + 1;
  private static final int CONTROL_STREAM = 1;
  private static final int ORDINARY_STREAM = 2;

  /**
   * Akka's listener, and the limits that all connections to it share.
   *
   * @param open the forwarded connections; each peer has two
   * @param buffering the connections that hold an unfinished frame, or frames that Akka has not
   *     read yet
   */
  record Target(
      InetSocketAddress address,
      int maxFrameBytes,
      ConnectionLimit open,
      ConnectionLimit buffering) {
    Target(InetSocketAddress address, int maxFrameBytes) {
      this(address, maxFrameBytes, new ConnectionLimit(256), new ConnectionLimit(16));
    }
  }

  private final PeerPort port;
  private final Target target;

  /** The connection to Akka; null until the first frame is complete. */
  private @Nullable Channel akka;

  private boolean hasFailed;

  AkkaConnection(PeerPort port, Target target) {
    this.port = port;
    this.target = target;
  }

  /**
   * Returns the size of the next frame, including its length field and any connection header, or 0
   * if the frame is incomplete.
   *
   * @param isFirst whether the connection's header precedes the frame
   * @throws CorruptedFrameException if the header or the length is invalid
   */
  static int frameBytes(ByteBuf in, boolean isFirst, int maxFrameBytes) {
    int header = isFirst ? HEADER_BYTES : 0;
    if (in.readableBytes() < header + Integer.BYTES) {
      return 0;
    }
    if (isFirst) {
      int stream = in.getByte(in.readerIndex() + Integer.BYTES);
      if (stream != CONTROL_STREAM && stream != ORDINARY_STREAM) {
        throw new CorruptedFrameException("Akka stream " + stream + " is not in use");
      }
    }
    int length = in.getIntLE(in.readerIndex() + header);
    if (length < 1 || length > maxFrameBytes) {
      throw new CorruptedFrameException(
          "a frame of " + length + " bytes, not 1 to " + maxFrameBytes);
    }
    int bytes = header + Integer.BYTES + length;
    return in.readableBytes() < bytes ? 0 : bytes;
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    if (hasFailed || !context.channel().isActive()) {
      in.skipBytes(in.readableBytes());
      return;
    }
    int bytes = frameBytes(in, akka == null, target.maxFrameBytes());
    if (bytes == 0) {
      target.buffering().add(context.channel());
      return;
    }
    if (akka == null) {
      akka = connect(context.channel());
    }
    if (akka.isWritable()) {
      akka.write(in.readBytes(bytes), akka.voidPromise());
    } else {
      // Akka tolerates lost frames: it delivers at most once, and resends its system messages.
      in.skipBytes(bytes);
    }
    if (akka.isActive()) {
      akka.flush();
    }
    if (akka.bytesBeforeUnwritable() > target.maxFrameBytes()) {
      target.buffering().remove(context.channel());
    } else {
      target.buffering().add(context.channel());
    }
  }

  private Channel connect(Channel peer) {
    port.identified(peer);
    target.open().add(peer);
    int maxQueuedBytes = target.maxFrameBytes() + target.maxFrameBytes() / 4;
    ChannelFuture connected = port.connectLocally(target.address(), maxQueuedBytes, new Discard());
    Channel local = connected.channel();
    connected.addListener(done -> local.flush());
    local.closeFuture().addListener(closed -> peer.close());
    peer.closeFuture().addListener(closed -> local.close());
    return local;
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    LOG.debug("closing the Akka connection from {}", context.channel().remoteAddress(), cause);
    hasFailed = true;
    context.close();
  }

  /** Akka never replies on the same connection. */
  private static final class Discard extends SimpleChannelInboundHandler<Object> {
    @Override
    protected void channelRead0(ChannelHandlerContext context, Object unexpected) {}

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      LOG.debug("the connection to Akka's listener failed", cause);
      context.close();
    }
  }
}
