package synod.node.peer.channel;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.timeout.ReadTimeoutHandler;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import synod.bytes.ByteReader;

/**
 * A connection that asks a node to describe its cluster. Unlike a channel, it needs no names and no
 * port of its own, so a process can use it before it knows which member it is.
 */
public final class Inquiry extends SimpleChannelInboundHandler<byte[]> {
  private final String fingerprint;
  private final CompletableFuture<Optional<byte[]>> answer = new CompletableFuture<>();

  private Inquiry(String fingerprint) {
    this.fingerprint = fingerprint;
  }

  /**
   * Asks the node at a resolved address.
   *
   * @return completes with the node's {@link PeerChannels.Local#introduction}; empty if the node is
   *     unreachable, belongs to no cluster or has another fingerprint
   */
  public static CompletableFuture<Optional<byte[]>> send(
      PeerPort port, InetSocketAddress address, String fingerprint) {
    Inquiry inquiry = new Inquiry(fingerprint);
    int maxBytes = PeerChannels.MAX_ACTOR_MESSAGE_BYTES;
    port.connect(
            address,
            maxBytes,
            new ReadTimeoutHandler(PeerPort.HANDSHAKE_SECONDS, TimeUnit.SECONDS),
            new FrameCodec(maxBytes),
            inquiry)
        .channel()
        .closeFuture()
        .addListener(closed -> inquiry.answer.complete(Optional.empty()));
    return inquiry.answer.completeOnTimeout(
        Optional.empty(), 2 * PeerPort.HANDSHAKE_SECONDS, TimeUnit.SECONDS);
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    context.writeAndFlush(Frame.of(Frame.INQUIRY, fingerprint));
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, byte[] frame) {
    ByteReader reader = new ByteReader(frame);
    if (reader.oneByte() == Frame.INTRODUCTION) {
      answer.complete(Optional.of(reader.rest()));
    }
    context.close();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    context.close();
  }
}
