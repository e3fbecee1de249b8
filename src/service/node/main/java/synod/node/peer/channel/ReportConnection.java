package synod.node.peer.channel;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.timeout.ReadTimeoutHandler;
import io.netty.util.concurrent.Future;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import synod.logging.Log;
import synod.membership.Address;
import synod.membership.Membership;
import synod.model.bytes.ByteReader;
import synod.node.loop.NodeLoop;
import synod.platform.io.AddressRotation;

/**
 * This node's connection to one address, on which it receives reports. It reconnects until it is
 * closed, and resolves the host name for every attempt. Confined to the loop's thread.
 *
 * <p>A node that has lost its disk must be reached within {@link Membership#LISTEN} of its start,
 * but an attempt at a dead IP address takes longer than that. Attempts therefore overlap: each
 * round tries the IP address that worked last and one other address of the name. The first report
 * ends the search.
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
  private final Map<InetAddress, Channel> attempts = new HashMap<>();
  private ReportSubscription subscription;

  /** The attempt that delivers reports; null during the search. */
  private @Nullable Channel reporting;

  /** The IP address of the last refusal. A failure at another address does not withdraw it. */
  private @Nullable InetAddress refusing;

  private @Nullable Future<?> retry;
  private boolean isClosed;

  ReportConnection(ReportChannels channels, Address address, ReportSubscription subscription) {
    this.channels = channels;
    this.address = address;
    this.subscription = subscription;
    connect();
  }

  void update(ReportSubscription next) {
    if (!next.equals(subscription)) {
      List.copyOf(attempts.values()).stream()
          .filter(Channel::isActive)
          .forEach(attempt -> attempt.writeAndFlush(next.toBytes()));
    }
    subscription = next;
  }

  /** Ends the pause between two rounds, because the node at the address is known to run. */
  void retryNow() {
    if (retry != null && retry.cancel(false)) {
      connect();
    }
  }

  void close() {
    isClosed = true;
    channels.refusals.remove(address);
    List.copyOf(attempts.values()).forEach(Channel::close);
  }

  private void connect() {
    retry = null;
    channels.port.resolve(address.host(), address.port(), addresses, this::beginRound);
  }

  private void beginRound(InetSocketAddress resolved) {
    if (isClosed || reporting != null) {
      return;
    }
    if (resolved.isUnresolved()) {
      channels.refusals.remove(address);
    } else {
      addresses.lastWorking().filter(last -> !attempts.containsKey(last)).ifPresent(this::dial);
      // All addresses may lead to the same node, where further attempts would displace the first.
      if (attempts.size() < ReportChannels.MAX_PER_CONTACT) {
        addresses.nextExcept(attempts.keySet()).ifPresent(this::dial);
      }
    }
    retryLater();
  }

  private void dial(InetAddress target) {
    int maxBytes = ReportChannels.MAX_REPORT_BYTES;
    ChannelFuture dialed =
        channels.port.connect(
            new InetSocketAddress(target, address.port()),
            maxBytes,
            new ReadTimeoutHandler(channels.silenceNanos, TimeUnit.NANOSECONDS),
            new FrameCodec(maxBytes),
            new Handler(target));
    // The channel is not registered if no socket could be created. The next round tries again.
    if (dialed.channel().isRegistered()) {
      attempts.put(target, dialed.channel());
      dialed.channel().closeFuture().addListener(closed -> ended(target, dialed));
    }
  }

  private void ended(InetAddress target, ChannelFuture dialed) {
    attempts.remove(target);
    if (dialed.channel().equals(reporting)) {
      reporting = null;
      channels.listener.disconnected(address);
      retryLater();
    } else if (!dialed.isSuccess()
        && refusing != null
        && (target.equals(refusing) || !addresses.contains(refusing))) {
      channels.refusals.remove(address);
    }
  }

  private void endSearch(InetAddress target, Channel winner) {
    reporting = winner;
    addresses.worked(target);
    List.copyOf(attempts.values()).stream()
        .filter(attempt -> !attempt.equals(winner))
        .forEach(PeerPort::abort);
  }

  private void retryLater() {
    NodeLoop loop = channels.port.loop();
    if (retry == null && !isClosed && !loop.isShuttingDown()) {
      retry = loop.schedule(this::connect, RETRY_NANOS, TimeUnit.NANOSECONDS);
    }
  }

  private final class Handler extends SimpleChannelInboundHandler<byte[]> {
    private final InetAddress target;
    private @Nullable Future<?> probe;

    Handler(InetAddress target) {
      this.target = target;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
      subscribe(context);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, byte[] frame) {
      if (isClosed || !context.channel().isOpen()) {
        return;
      }
      postponeProbe(context);
      ByteReader reader = new ByteReader(frame);
      int kind = reader.oneByte();
      if (kind == Frame.REPORT) {
        if (reporting == null) {
          endSearch(target, context.channel());
        }
        channels.refusals.remove(address);
        channels.listener.reported(address, reader.rest());
      } else if (kind == Frame.REFUSED) {
        refusing = target;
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
     * Netty's {@code IdleStateHandler} would wake the loop once for each punctual report.
     */
    private void postponeProbe(ChannelHandlerContext context) {
      if (probe != null) {
        probe.cancel(false);
      }
      long delay = channels.silenceNanos / PROBES_PER_SILENCE;
      probe = context.executor().schedule(() -> subscribe(context), delay, TimeUnit.NANOSECONDS);
    }

    private void subscribe(ChannelHandlerContext context) {
      if (context.channel().isActive()) {
        context.writeAndFlush(subscription.toBytes());
        postponeProbe(context);
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      LOG.debug("the connection for the reports of {} ends", address, cause);
      PeerPort.abort(context.channel());
    }
  }
}
