package synod.wire;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.timeout.ReadTimeoutHandler;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.bytes.ByteReader;
import synod.bytes.CodecException;
import synod.paxos.Message;
import synod.paxos.Role;

/**
 * A connection that a peer opened. Until the peer's {@link Hello} arrives, strict size and time
 * limits apply, because without TLS anyone can connect.
 */
final class InboundConnection extends SimpleChannelInboundHandler<byte[]> {
  private static final Logger LOG = LoggerFactory.getLogger(InboundConnection.class);
  private static final int MAX_HELLO_BYTES = 1 << 10;
  private static final long HELLO_SECONDS = 3;

  /** The read timeout, which spans several of the peer's ping intervals. */
  private static final long SILENCE_SECONDS = 3;

  private final PeerChannels channels;
  private final FrameCodec frames;
  private String from;

  /** The last heartbeat received for this node's proposer, or null. */
  private Message.Heartbeat heartbeat;

  private long heartbeatAt;

  private InboundConnection(PeerChannels channels, FrameCodec frames) {
    this.channels = channels;
    this.frames = frames;
  }

  static void begin(Channel channel, PeerChannels channels) {
    FrameCodec frames = new FrameCodec(MAX_HELLO_BYTES);
    InboundConnection inbound = new InboundConnection(channels, frames);
    channel
        .pipeline()
        .addLast(new ReadTimeoutHandler(SILENCE_SECONDS, TimeUnit.SECONDS))
        .addLast(frames)
        .addLast(inbound);
    channels.accepted(channel);
    channels
        .loop()
        .schedule(() -> inbound.closeIfUnidentified(channel), HELLO_SECONDS, TimeUnit.SECONDS);
  }

  private void closeIfUnidentified(Channel channel) {
    if (from == null) {
      channel.close();
    }
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, byte[] frame) {
    ByteReader reader = new ByteReader(frame);
    int kind = reader.oneByte();
    if (from == null) {
      onHello(context, kind, reader);
    } else if (kind == Frame.MESSAGE) {
      onMessage(reader);
    } else if (kind == Frame.PING) {
      channels.loop().write(context.channel(), Frame.of(Frame.PONG));
    }
  }

  /**
   * Redelivers the last heartbeat while a large frame is arriving. Newer heartbeats are queued
   * behind that frame, and the leader must not be deposed for sending a large value. The protocol
   * tolerates the duplicates. Redelivery is time-limited, since the sender may have stepped down.
   */
  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    if (frames.isIncomplete()
        && heartbeat != null
        && System.nanoTime() - heartbeatAt < TimeUnit.SECONDS.toNanos(SILENCE_SECONDS)) {
      channels.local().receive(from, Role.PROPOSER, heartbeat);
    }
    context.fireChannelReadComplete();
  }

  private void onHello(ChannelHandlerContext context, int kind, ByteReader reader) {
    if (kind != Frame.HELLO) {
      throw reader.malformed("a connection begins with a hello, not with a frame of kind " + kind);
    }
    int version = reader.oneByte();
    if (version != Hello.VERSION) {
      refuse(
          context,
          "the channel has protocol version "
              + version
              + ", and the receiver supports only version "
              + Hello.VERSION);
      return;
    }
    Hello hello = Hello.read(reader);
    Optional<String> refusal = channels.refusal(hello);
    if (refusal.isPresent()) {
      refuse(context, refusal.get());
      return;
    }
    from = hello.from();
    frames.maxBytes(PeerChannels.MAX_FRAME_BYTES);
    channels.loop().write(context.channel(), Frame.of(Frame.WELCOME));
    channels.known(hello, context.channel());
  }

  private static void refuse(ChannelHandlerContext context, String reason) {
    context.writeAndFlush(Frame.refused(reason)).addListener(sent -> context.close());
  }

  /** Drops messages of unknown kinds, which a newer version may send. */
  private void onMessage(ByteReader reader) {
    try {
      MessageCodec.Addressed message = MessageCodec.read(reader);
      if (message.role() == Role.PROPOSER && message.message() instanceof Message.Heartbeat beat) {
        heartbeat = beat;
        heartbeatAt = System.nanoTime();
      }
      channels.local().receive(from, message.role(), message.message());
    } catch (CodecException e) {
      LOG.warn(
          "a message from {} can't be decoded and is dropped as if it were lost: {}",
          from,
          e.getMessage());
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    LOG.debug("the connection of {} ends", from == null ? "an unidentified peer" : from, cause);
    context.close();
  }
}
