package synod.node.peer.channel;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.timeout.ReadTimeoutHandler;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import synod.logging.Log;
import synod.model.bytes.ByteReader;
import synod.model.bytes.ByteWriter;
import synod.model.bytes.CodecException;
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

  /** The time without an answer after which a pong is due: the peer's ping must be overdue. */
  private static final long PONG_NANOS =
      TimeUnit.MILLISECONDS.toNanos(OutboundConnection.PING_MILLIS * 3 / 2);

  /** Maximum age of a heartbeat that is redelivered. */
  private static final long REDELIVERY_SECONDS = 3;

  private final PeerChannels channels;
  private final ReportChannels reports;
  private final FrameCodec frames;
  private @Nullable String from;
  private @Nullable PeerTraffic traffic;
  private long incarnation;

  /** Whether the peer has opened this connection to receive reports. */
  private boolean isForReports;

  private boolean isRefused;
  private long answeredAt = System.nanoTime();

  /** The last heartbeat received for this node's proposer, or null. */
  private Message.@Nullable Heartbeat heartbeat;

  private long heartbeatAt;

  private InboundConnection(PeerChannels channels, ReportChannels reports, FrameCodec frames) {
    this.reports = reports;
    this.channels = channels;
    this.frames = frames;
  }

  static void begin(Channel channel, PeerChannels channels, ReportChannels reports) {
    FrameCodec frames = new FrameCodec(MAX_HELLO_BYTES);
    InboundConnection inbound = new InboundConnection(channels, reports, frames);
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
      onMessage(from, traffic, reader, frame.length);
    } else if (kind == Frame.PING && context.channel().isWritable()) {
      answeredAt = System.nanoTime();
      channels.loop().write(context.channel(), Frame.of(Frame.ECHO, reader.varint()));

    } else if (kind == Frame.ACTOR_MESSAGE
        && frame.length <= PeerChannels.MAX_ACTOR_MESSAGE_BYTES) {
      traffic.received.addAndGet(frame.length);
      channels
          .local()
          .receive(
              from,
              incarnation,
              new PeerChannels.ActorMessage(reader.string(), reader.string(), reader.rest()));
    }
  }

  /**
   * Sends a pong in response to any received bytes, because on a slow link a ping may be queued
   * behind megabytes of data.
   */
  private void confirmProgress(Channel channel) {
    long now = System.nanoTime();
    if (from != null && now - answeredAt >= PONG_NANOS && channel.isWritable()) {
      answeredAt = now;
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
      channels.local().receive(from, incarnation, Role.PROPOSER, heartbeat);
    }
    confirmProgress(context.channel());
    context.fireChannelReadComplete();
  }

  private void onHello(ChannelHandlerContext context, int kind, ByteReader reader) {
    if (kind != Frame.REPORT_SUBSCRIPTION && (kind != Frame.HELLO || isForReports)) {
      throw reader.malformed("a connection begins with a hello, not with a frame of kind " + kind);
    }
    ProtocolRange offered = ProtocolRange.read(reader);
    OptionalInt version = ProtocolRange.SUPPORTED.agree(offered);
    if (version.isEmpty()) {
      refuse(
          context,
          "the releases are too far apart: the caller speaks "
              + offered
              + " of the peer protocol, and the receiver "
              + ProtocolRange.SUPPORTED
              + ". Such releases cannot form one cluster: see docs/operate/versions.md");
      return;
    } else if (kind == Frame.REPORT_SUBSCRIPTION) {
      onSubscription(context, ReportSubscription.read(reader));
      return;
    }
    Hello hello = Hello.read(reader);
    Optional<String> refusal = channels.refusal(hello);
    if (refusal.isPresent()) {
      // A peer of this cluster may know a later epoch, which this node is about to learn.
      // A node with an empty disk has no cluster yet, and is probably about to join the caller's.
      String cluster = channels.local().clusterId();
      if (!cluster.isEmpty() && !hello.cluster().equals(cluster)) {
        channels.local().refused(hello.from(), refusal.get());
      }
      refuse(context, refusal.get());
      return;
    }
    from = hello.from();
    incarnation = hello.incarnation();
    traffic = channels.traffic(from);
    long ticket = channels.known(hello, context.channel());
    frames.maxBytes(PeerChannels.MAX_FRAME_BYTES);
    ByteWriter welcome = new ByteWriter().oneByte(Frame.WELCOME).oneByte(version.getAsInt());
    welcome.varint(channels.incarnation());
    channels.loop().write(context.channel(), welcome.varint(ticket).toBytes());
  }

  private void onSubscription(ChannelHandlerContext context, ReportSubscription subscription) {
    Optional<String> refusal = channels.refusal(subscription.fingerprint());
    if (refusal.isPresent()) {
      channels.local().refused(subscription.from().toString(), refusal.get());
      refuse(context, refusal.get());
      return;
    } else if (!isForReports) {
      isForReports = true;
      // The peer only listens. If it has gone, writing the next reports fails.
      context.pipeline().remove(ReadTimeoutHandler.class);
    }
    reports.subscribed(context.channel(), subscription);
  }

  private void refuse(ChannelHandlerContext context, String reason) {
    isRefused = true;
    context.writeAndFlush(Frame.of(Frame.REFUSED, reason)).addListener(sent -> context.close());
  }

  /** Handles a message. Drops messages of unknown kinds, which a newer version may send. */
  private void onMessage(String from, PeerTraffic traffic, ByteReader reader, int bytes) {
    try {
      MessageCodec.Addressed message = MessageCodec.read(reader);
      if (!traffic.admit(from, message.role(), message.message(), bytes)) {
        return;
      }
      if (message.message() instanceof Message.ProposerDown) {
        heartbeat = null; // Redelivering it would delay the election.
      } else if (message.message() instanceof Message.Heartbeat beat
          && message.role() == Role.PROPOSER) {
        heartbeat = beat;
        heartbeatAt = System.nanoTime();
      }
      channels.local().receive(from, incarnation, message.role(), message.message());
    } catch (CodecException e) {
      LOG.warn(
          "a message from {} cannot be decoded and is dropped as if it were lost: {}",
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
