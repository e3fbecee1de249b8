package synod.node.peer.channel;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import io.netty.handler.timeout.ReadTimeoutHandler;
import io.netty.util.concurrent.Future;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import synod.bytes.ByteReader;
import synod.io.AddressRotation;
import synod.log.Log;
import synod.membership.Address;
import synod.membership.Membership;

/**
 * This node's connection to one address, on which it receives reports. It reconnects until it is
 * closed, and resolves the host name for every attempt. An attempt that brings no report moves on
 * to the name's next address. Confined to the loop's thread.
 */
final class ReportConnection {
  private static final Log LOG = Log.of(ReportConnection.class);

  /**
   * Shorter than {@link Membership#LISTEN}, so that a starting node hears of its cluster in time.
   */
  private static final long RETRY_NANOS = Membership.LISTEN * 2 / 5;

  /** A silence lasts six report intervals, so a probe is sent only when a report is overdue. */
  private static final int PROBES_PER_SILENCE = 4;

  private final ReportChannels channels;
  private final Address address;
  private final AddressRotation addresses = new AddressRotation();
  private ReportSubscription subscription;
  private @Nullable Channel channel;
  private @Nullable Future<?> retry;
  private boolean isClosed;

  ReportConnection(ReportChannels channels, Address address, ReportSubscription subscription) {
    this.channels = channels;
    this.address = address;
    this.subscription = subscription;
    connect();
  }

  void update(ReportSubscription next) {
    if (!next.equals(subscription) && channel != null) {
      channel.writeAndFlush(next.toBytes());
    }
    subscription = next;
  }

  /** Ends the pause between two attempts, because the node at the address is known to run. */
  void retryNow() {
    if (retry != null && retry.cancel(false)) {
      connect();
    }
  }

  void close() {
    isClosed = true;
    channels.refusals.remove(address);
    if (channel != null) {
      channel.close();
    }
  }

  private void connect() {
    retry = null;
    channels.port.resolve(address.host(), address.port(), addresses, this::dial);
  }

  private void dial(InetSocketAddress resolved) {
    if (isClosed) {
      return;
    } else if (resolved.isUnresolved()) {
      unreachable();
      return;
    }
    int maxBytes = ReportChannels.MAX_REPORT_BYTES;
    Handler handler = new Handler();
    ChannelFuture dialed =
        channels.port.connect(
            resolved,
            maxBytes,
            new ReadTimeoutHandler(channels.silenceNanos, TimeUnit.NANOSECONDS),
            new IdleStateHandler(
                channels.silenceNanos / PROBES_PER_SILENCE, 0, 0, TimeUnit.NANOSECONDS),
            new FrameCodec(maxBytes),
            handler);
    dialed
        .channel()
        .closeFuture()
        .addListener(
            closed -> {
              if (!handler.hasReported) {
                addresses.failed(resolved.getAddress());
              }
            });
    // If no socket could be created, Netty notifies the listener on another thread.
    dialed.addListener(
        done -> {
          if (done.isSuccess()) {
            dialed.channel().closeFuture().addListener(closed -> ended());
          } else if (!channels.port.loop().isShuttingDown()) {
            channels.port.loop().execute(this::unreachable);
          }
        });
  }

  private void ended() {
    if (channel != null) {
      channel = null;
      channels.listener.disconnected(address);
    }
    retryLater();
  }

  private void unreachable() {
    channels.refusals.remove(address);
    retryLater();
  }

  private void retryLater() {
    NodeLoop loop = channels.port.loop();
    if (!isClosed && !loop.isShuttingDown()) {
      retry = loop.schedule(this::connect, RETRY_NANOS, TimeUnit.NANOSECONDS);
    }
  }

  private final class Handler extends SimpleChannelInboundHandler<byte[]> {
    private boolean hasReported;

    @Override
    public void channelActive(ChannelHandlerContext context) {
      if (isClosed) {
        context.close();
      } else {
        channel = context.channel();
        context.writeAndFlush(subscription.toBytes());
      }
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, byte[] frame) {
      ByteReader reader = new ByteReader(frame);
      int kind = reader.oneByte();
      if (kind == Frame.REPORT && !isClosed) {
        hasReported = true;
        channels.refusals.remove(address);
        channels.listener.reported(address, reader.rest());
      } else if (kind == Frame.REFUSED && !isClosed) {
        String reason = reader.string();
        if (!reason.equals(channels.refusals.put(address, reason))) {
          LOG.warn("the node at {} refuses this node: {}", address, reason);
        }
      }
    }

    /**
     * Repeats the subscription if a report is overdue. A machine that has crashed and restarted
     * resets the connection only when it receives something. It must be reached within {@link
     * Membership#LISTEN} of its start, or a node that has lost its disk may form a new cluster.
     */
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
      if (event instanceof IdleStateEvent && channel != null) {
        context.writeAndFlush(subscription.toBytes());
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      LOG.debug("the connection for the reports of {} ends", address, cause);
      PeerPort.abort(context.channel());
    }
  }
}
