package synod.bench.target;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import synod.bench.load.Completion;
import synod.bench.load.Driver;
import synod.bench.load.KeyAccess;
import synod.bench.load.OperationKind;
import synod.node.config.Hosts;

/**
 * Driver for the nodes' HTTP API. One thread serves all persistent connections, each of which
 * carries one request at a time. Keys must not require URL escaping.
 */
public final class HttpDriver implements Driver {
  private static final int SHOWN_BYTES = 300;

  /**
   * Request body template for {@link OperationKind#TXN}. Its arguments are the two keys and the
   * value, in Base64.
   */
  private static final String TRANSACTION =
      """
      {"if":[{"key":"%1$s","version":0,"is":">"}],
      "then":[{"op":"put","key":"%1$s","value64":"%3$s"},{"op":"put","key":"%2$s","value64":"%3$s"},{"op":"get","key":"%1$s"}]}
      """;

  private final EventLoopGroup thread =
      new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  private final List<InetSocketAddress> nodes;
  private final String query;

  // The following fields are accessed only by the driver's thread.
  private final Deque<Connection> idle = new ArrayDeque<>();
  private int nextNode;

  /**
   * @param nodes the nodes to distribute connections over
   */
  public HttpDriver(List<InetSocketAddress> nodes, boolean stale) {
    this.nodes = List.copyOf(nodes);
    this.query = stale ? "?consistency=stale" : "";
  }

  /** Closes surplus connections, so that the previous workload doesn't affect the next one. */
  @Override
  public void prepare(int outstanding) {
    thread.execute(
        () -> {
          while (idle.size() > Math.max(outstanding, nodes.size())) {
            idle.remove().connected.channel().close();
          }
        });
  }

  @Override
  public void send(KeyAccess operation, Reply reply) {
    try {
      thread.execute(() -> (idle.isEmpty() ? connect() : idle.remove()).send(operation, reply));
    } catch (RejectedExecutionException e) {
      reply.failed("the client is closed");
    }
  }

  private Connection connect() {
    InetSocketAddress node = nodes.get(nextNode++ % nodes.size());
    Connection connection = new Connection(Hosts.withPort(node.getHostString(), node.getPort()));
    ChannelHandler pipeline =
        new ChannelInitializer<>() {
          @Override
          protected void initChannel(Channel channel) {
            channel
                .pipeline()
                .addLast(
                    new HttpClientCodec(), new HttpObjectAggregator(Integer.MAX_VALUE), connection);
          }
        };
    connection.connected =
        new Bootstrap()
            .group(thread)
            .channel(NioSocketChannel.class)
            .handler(pipeline)
            .connect(node);
    return connection;
  }

  private FullHttpRequest request(KeyAccess operation) {
    String key = new String(operation.key(), StandardCharsets.US_ASCII);
    String path = "/v1/kv/" + key;
    return switch (operation.kind()) {
      case PUT -> request(HttpMethod.PUT, path, operation.value());
      case GET -> request(HttpMethod.GET, path + query);
      case DELETE -> request(HttpMethod.DELETE, path);
      case TXN -> {
        String other = new String(operation.other(), StandardCharsets.US_ASCII);
        String value = Base64.getEncoder().encodeToString(operation.value());
        byte[] body = TRANSACTION.formatted(key, other, value).getBytes(StandardCharsets.US_ASCII);
        FullHttpRequest request = request(HttpMethod.POST, "/v1/txn", body);
        request.headers().set("Content-Type", "application/json");
        yield request;
      }
    };
  }

  private static FullHttpRequest request(HttpMethod method, String path, byte[]... body) {
    return new DefaultFullHttpRequest(
        HttpVersion.HTTP_1_1, method, path, Unpooled.wrappedBuffer(body));
  }

  private final class Connection extends SimpleChannelInboundHandler<FullHttpResponse> {
    private final String host;
    private ChannelFuture connected;
    private OperationKind kind;

    /** The callback of the request in flight; a failure has no effect if there is none. */
    private Completion answer = new Completion();

    private Connection(String host) {
      this.host = host;
    }

    private void send(KeyAccess operation, Reply reply) {
      kind = operation.kind();
      answer = new Completion();
      answer.whenComplete(reply::ended);
      FullHttpRequest request = request(operation);
      request
          .headers()
          .set("Host", host)
          .setInt("Content-Length", request.content().readableBytes());
      connected.addListener(
          done -> {
            if (done.isSuccess()) {
              connected.channel().writeAndFlush(request, connected.channel().voidPromise());
            } else {
              answer.failed("no connection: " + done.cause().getMessage());
            }
          });
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, FullHttpResponse response) {
      if (HttpUtil.isKeepAlive(response)) {
        idle.add(this);
      } else {
        context.close();
      }
      int status = response.status().code();
      if (status / 100 == 2
          || (status == 404 && (kind == OperationKind.GET || kind == OperationKind.DELETE))) {
        answer.succeeded();
      } else {
        int shown = Math.min(response.content().readableBytes(), SHOWN_BYTES);
        String body = response.content().readString(shown, StandardCharsets.UTF_8);
        answer.failed("HTTP " + status + ": " + body.strip());
      }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      idle.remove(this);
      answer.failed("the connection was closed");
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
      answer.failed(failure.toString());
      context.close();
    }
  }

  @Override
  public void close() {
    thread.shutdownGracefully(0, 5, TimeUnit.SECONDS).awaitUninterruptibly();
  }
}
