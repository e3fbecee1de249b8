package synod.node.peer.channel;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.timeout.ReadTimeoutHandler;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import synod.bytes.ByteReader;
import synod.bytes.ByteWriter;
import synod.bytes.CodecException;
import synod.log.Log;
import synod.paxos.Message;
import synod.paxos.Role;

/**
 * A connection that a peer opened. Until the peer's {@link Hello} arrives, strict size and time
 * limits apply, because without TLS anyone can connect.
 */
final class InboundConnection extends SimpleChannelInboundHandler<byte[]> {
  private static final Log LOG = Log.of(InboundConnection.class);
  private static final int MAX_HELLO_BYTES = 1 << 10;

  /**
   * The read timeout, which only serves to free resources: the peer detects a dead connection
   * before it expires.
   */
  private static final long READ_TIMEOUT_SECONDS = 30;

  /** Minimum interval between two pongs. It is shorter than the peer's ping interval. */
  private static final long PONG_NANOS =
      TimeUnit.MILLISECONDS.toNanos(OutboundConnection.PING_MILLIS / 2);

  /** Maximum age of a heartbeat that is redelivered. */
  private static final long REDELIVERY_SECONDS = 3;

  private final PeerChannels channels;
  private final FrameCodec frames;
  private @Nullable String from;
  private @Nullable PeerTraffic traffic;
  private String cluster = "";
  private boolean isRefused;
  private long pongAt = System.nanoTime();

  /** The last heartbeat received for this node's proposer, or null. */
  private Message.@Nullable Heartbeat heartbeat;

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
        .addLast(new ReadTimeoutHandler(READ_TIMEOUT_SECONDS, TimeUnit.SECONDS))
        .addLast(frames)
        .addLast(inbound);
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, byte[] frame) {
    ByteReader reader = new ByteReader(frame);
    int kind = reader.oneByte();
    if (isRefused) {
      return;
    } else if (from == null || traffic == null) {
      onHello(context, kind, reader);
    } else if (kind == Frame.MESSAGE) {
      traffic.received.addAndGet(frame.length);
      onMessage(from, traffic, reader);
    } else if (kind == Frame.PING && context.channel().isWritable()) {
      channels.loop().write(context.channel(), Frame.of(Frame.ECHO, reader.varint()));
    } else if (kind == Frame.CLUSTER) {
      cluster = reader.string();
    } else if (kind == Frame.ACTOR_MESSAGE
        && frame.length <= PeerChannels.MAX_ACTOR_MESSAGE_BYTES
        && !isOfAnotherCluster(from)) {
      traffic.received.addAndGet(frame.length);
      channels
          .local()
          .receive(
              from, new PeerChannels.ActorMessage(reader.string(), reader.string(), reader.rest()));
    }
  }

  /**
   * Sends a pong in response to any received bytes, because on a slow link a ping may be queued
   * behind megabytes of data.
   */
  private void confirmProgress(Channel channel) {
    long now = System.nanoTime();
    if (from != null && now - pongAt >= PONG_NANOS && channel.isWritable()) {
      pongAt = now;
      channels.loop().write(channel, Frame.of(Frame.PONG));
    }
  }

  /**
   * Redelivers the last heartbeat while a large frame is arriving. Newer heartbeats are queued
   * after that frame, and the leader must not be deposed for sending a large value. The protocol
   * tolerates the duplicates. Redelivery is time-limited, since the sender may have stepped down.
   */
  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    if (frames.isIncomplete()
        && from != null
        && heartbeat != null
        && System.nanoTime() - heartbeatAt < TimeUnit.SECONDS.toNanos(REDELIVERY_SECONDS)) {
      channels.local().receive(from, Role.PROPOSER, heartbeat);
    }
    confirmProgress(context.channel());
    context.fireChannelReadComplete();
  }

  private void onHello(ChannelHandlerContext context, int kind, ByteReader reader) {
    if (kind == Frame.INQUIRY) {
      introduce(context, reader.string());
      return;
    } else if (kind != Frame.HELLO) {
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
      channels.local().refused(hello.from(), refusal.get());
      refuse(context, refusal.get());
      return;
    }
    from = hello.from();
    channels.known(hello, context.channel());
    traffic = channels.traffic(from);
    frames.maxBytes(PeerChannels.MAX_FRAME_BYTES);
    ByteWriter welcome = new ByteWriter().oneByte(Frame.WELCOME).varint(channels.incarnation());
    channels.loop().write(context.channel(), welcome.string(channels.addressOf(from)).toBytes());
  }

  private void introduce(ChannelHandlerContext context, String fingerprint) {
    Optional<byte[]> answer =
        channels.hasFingerprint(fingerprint) ? channels.local().introduction() : Optional.empty();
    isRefused = true;
    context
        .writeAndFlush(
            answer
                .map(bytes -> new ByteWriter().oneByte(Frame.INTRODUCTION).raw(bytes).toBytes())
                .orElse(Frame.of(Frame.REFUSED, "this node belongs to no such cluster")))
        .addListener(sent -> context.close());
  }

  /** Whether both sides belong to clusters, and these differ. Reports the sender if so. */
  private boolean isOfAnotherCluster(String sender) {
    String own = channels.local().clusterId();
    boolean differs = !own.isEmpty() && !cluster.isEmpty() && !cluster.equals(own);
    if (differs) {
      channels
          .local()
          .refused(
              sender,
              "it belongs to the cluster "
                  + cluster
                  + ". Check the data directories and the addresses of both nodes");
    }
    return differs;
  }

  private void refuse(ChannelHandlerContext context, String reason) {
    isRefused = true;
    context.writeAndFlush(Frame.of(Frame.REFUSED, reason)).addListener(sent -> context.close());
  }

  /**
   * Handles a message. Drops messages from other clusters, and messages of unknown kinds, which a
   * newer version may send.
   */
  private void onMessage(String from, PeerTraffic traffic, ByteReader reader) {
    if (channels.local().clusterId().isEmpty()
        || cluster.isEmpty()
        || isOfAnotherCluster(from)
        || channels.isApplicant(from)) {
      return;
    }
    try {
      MessageCodec.Addressed message = MessageCodec.read(reader);
      if (message.message() instanceof Message.ProposerDown) {
        heartbeat = null; // Redelivering it would delay the election.
      } else if (message.message() instanceof Message.Heartbeat beat) {
        traffic.heartbeats.incrementAndGet();
        if (message.role() == Role.PROPOSER) {
          heartbeat = beat;
          heartbeatAt = System.nanoTime();
        }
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
