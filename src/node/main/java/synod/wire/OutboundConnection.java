package synod.wire;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.timeout.ReadTimeoutHandler;
import io.netty.util.concurrent.ScheduledFuture;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.bytes.ByteReader;

/**
 * The connection on which this node sends to one peer. It reconnects after a failure as long as the
 * peer's port is open. All state changes happen on the loop's thread.
 */
final class OutboundConnection {
  private static final Logger LOG = LoggerFactory.getLogger(OutboundConnection.class);
  private static final int MAX_ANSWER_BYTES = 1 << 10;
  private static final int CONNECT_MILLIS = 1_000;
  private static final long RETRY_MILLIS = 250;

  /**
   * The retry delay after a refusal. It is longer than the normal delay because a refusal persists
   * until the peer's state changes.
   */
  private static final long REFUSED_RETRY_MILLIS = 2_000;

  private static final long PING_MILLIS = 500;

  /** The read timeout. TCP alone would take minutes to detect a dead connection. */
  private static final long SILENCE_MILLIS = 1_500;

  private final PeerChannels channels;
  private final String name;
  private final String host;

  /** The peer's port; 0 if it is unknown or no longer open. */
  private volatile int port;

  /** Null until the peer has accepted the hello. */
  private volatile Channel channel;

  /** Whether a connection is open, opening or scheduled for a retry. */
  private boolean busy;

  OutboundConnection(PeerChannels channels, String name, String host) {
    this.channels = channels;
    this.name = name;
    this.host = host;
  }

  String name() {
    return name;
  }

  String host() {
    return host;
  }

  int port() {
    return port;
  }

  Channel channel() {
    return channel;
  }

  /**
   * @param newPort the peer's port; 0 to disconnect
   */
  void listensAt(int newPort) {
    port = newPort;
    if (channel != null) {
      // The open connection belongs to the peer's previous process.
      channel.close();
    }
    connect();
  }

  private void connect() {
    if (busy || port == 0) {
      return;
    }
    busy = true;
    int target = port;
    channels
        .blocking()
        .execute(
            () -> {
              InetSocketAddress address = new InetSocketAddress(host, target);
              channels.loop().execute(() -> connect(address));
            });
  }

  private void connect(InetSocketAddress address) {
    if (address.isUnresolved()) {
      retry(REFUSED_RETRY_MILLIS);
      return;
    }
    new Bootstrap()
        .group(channels.loop())
        .channel(NioSocketChannel.class)
        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
        .option(ChannelOption.TCP_NODELAY, true)
        .option(ChannelOption.WRITE_BUFFER_WATER_MARK, PeerChannels.waterMark())
        .handler(
            new ChannelInitializer<SocketChannel>() {
              @Override
              protected void initChannel(SocketChannel opened) {
                channels.secure(opened, host, address.getPort(), true);
                opened
                    .pipeline()
                    .addLast(new ReadTimeoutHandler(SILENCE_MILLIS, TimeUnit.MILLISECONDS))
                    .addLast(new FrameCodec(MAX_ANSWER_BYTES))
                    .addLast(new Handler());
              }
            })
        .connect(address)
        .addListener(
            done -> {
              if (!done.isSuccess()) {
                if (isRefused(done.cause()) && port == address.getPort()) {
                  // The port is closed; the peer will announce its new port after it restarts.
                  port = 0;
                  channels.reportDown(name);
                }
                retry(RETRY_MILLIS);
              }
            });
  }

  private static boolean isRefused(Throwable failure) {
    return failure instanceof ConnectException && !(failure instanceof ConnectTimeoutException);
  }

  private void retry(long millis) {
    channels
        .loop()
        .schedule(
            () -> {
              busy = false;
              connect();
            },
            millis,
            TimeUnit.MILLISECONDS);
  }

  /** Handles the client side of the connection. */
  private final class Handler extends SimpleChannelInboundHandler<byte[]> {
    private ScheduledFuture<?> pings;
    private long retryMillis = RETRY_MILLIS;

    /** Whether the peer has answered, or this node has stopped waiting for an answer. */
    private boolean isDecided;

    @Override
    public void channelActive(ChannelHandlerContext context) {
      context.writeAndFlush(channels.hello(name).toBytes());
      pings =
          channels
              .loop()
              .scheduleWithFixedDelay(
                  () -> context.writeAndFlush(Frame.of(Frame.PING)),
                  PING_MILLIS,
                  PING_MILLIS,
                  TimeUnit.MILLISECONDS);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, byte[] frame) {
      ByteReader reader = new ByteReader(frame);
      int kind = reader.oneByte();
      isDecided = true;
      if (kind == Frame.WELCOME) {
        LOG.debug("the channel to {} is up", name);
        channel = context.channel();
        // When this connection ends, an immediate attempt shows whether the peer is down.
        retryMillis = 0;
      } else if (kind == Frame.REFUSED) {
        LOG.info("{} refused the channel: {}", name, reader.string());
        retryMillis = REFUSED_RETRY_MILLIS;
        context.close();
      }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      channel = null;
      if (pings != null) {
        pings.cancel(false);
      }
      if (!isDecided) {
        channels.reportDown(name);
      }
      retry(retryMillis);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      LOG.debug("the channel to {} ends", name, cause);
      isDecided |= !(cause instanceof IOException);
      context.close();
    }
  }
}
