package synod.wire;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import synod.bytes.ByteWriter;
import synod.paxos.Message;
import synod.paxos.Role;

/** Registers a node's connection, in place of its previous one. */
public final class PeerChannels {
  /** Limit on a frame between nodes that know each other. */
  static final int MAX_FRAME_BYTES = 4 << 20;

  /** Limit on a message that is sent as a frame; the largest entry of the log has some 2 MiB. */
  private static final int MAX_MESSAGE_BYTES = 3 << 20;

  /** Bytes waiting for a peer from which on messages to it are dropped, until half have left. */
  private static final int MAX_WAITING_BYTES = 4 << 20;

  /** Limit on connections without a hello: beyond it the oldest is closed. */
  private static final int MAX_UNKNOWN = 64;

  /** This node's side of the connections. */
  public interface Local {
    /** The cluster that this node belongs to; empty while it doesn't know yet. */
    String clusterId();

    /** Takes a message from a role of another node. Called on the loop's thread. */
    void receive(String from, Role role, Message message);
  }

  private final NodeLoop loop;
  private final String self;
  private final String fingerprint;
  private final Optional<Encryption> encryption;
  private final Executor blocking;
  private final Local local;
  private final Map<String, OutboundConnection> links = new ConcurrentHashMap<>();
  private final Channel server;

  /** By the peer's name; only on the loop's thread. */
  private final Map<String, Channel> inbound = new HashMap<>();

  /** Connections without a hello yet, oldest first; only on the loop's thread. */
  private final Set<Channel> unknown = new LinkedHashSet<>();

  /**
   * Listens at once.
   *
   * @param address at which to listen; port 0 for any that is free
   * @param hosts of the other nodes, by name
   * @param blocking for name servers and the arithmetic of TLS handshakes
   * @throws IOException if it can't listen there
   */
  public PeerChannels(
      NodeLoop loop,
      String self,
      String fingerprint,
      InetSocketAddress address,
      Map<String, String> hosts,
      Optional<Encryption> encryption,
      Executor blocking,
      Local local)
      throws IOException {
    this.loop = loop;
    this.self = self;
    this.fingerprint = fingerprint;
    this.encryption = encryption;
    this.blocking = blocking;
    this.local = local;
    connectTo(hosts);
    ChannelFuture bound =
        new ServerBootstrap()
            .group(loop)
            .channel(NioServerSocketChannel.class)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childHandler(
                new ChannelInitializer<SocketChannel>() {
                  @Override
                  protected void initChannel(SocketChannel channel) {
                    secure(channel, address.getHostString(), address.getPort(), false);
                    InboundConnection.begin(channel, PeerChannels.this);
                  }
                })
            .bind(address)
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      throw new IOException(bound.cause().getMessage(), bound.cause());
    }
    server = bound.channel();
  }

  /**
   * Sets the other nodes. A channel begins when its node has announced its port.
   *
   * @param hosts by name. Channels to nodes that aren't among them, or have moved, end
   */
  public void connectTo(Map<String, String> hosts) {
    for (OutboundConnection link : links.values()) {
      if (!link.host().equals(hosts.get(link.name())) && links.remove(link.name(), link)) {
        loop.execute(() -> link.listensAt(0));
      }
    }
    hosts.forEach(
        (name, host) ->
            links.computeIfAbsent(name, same -> new OutboundConnection(this, same, host)));
  }

  /** The port at which this node listens, to be told to the others. */
  public int port() {
    return ((InetSocketAddress) server.localAddress()).getPort();
  }

  /**
   * Sets the port at which another node listens.
   *
   * @param port 0 if it announced none
   */
  public void listens(String node, int port) {
    OutboundConnection link = links.get(node);
    if (link != null && port != 0 && link.port() != port && !local.clusterId().isEmpty()) {
      loop.execute(() -> link.listensAt(port));
    }
  }

  /**
   * Sends a message, which may be lost.
   *
   * @return false if no connection is up or the message is too large for it: nothing was done
   */
  public boolean send(String to, Role role, Message message) {
    OutboundConnection link = links.get(to);
    Channel channel = link == null ? null : link.channel();
    long size = MessageCodec.sizeOf(message);
    if (channel == null || size > MAX_MESSAGE_BYTES) {
      return false;
    }
    ByteWriter frame = new ByteWriter((int) size).oneByte(Frame.MESSAGE);
    MessageCodec.write(frame, role, message);
    byte[] bytes = frame.toBytes();
    if (loop.inEventLoop()) {
      write(channel, bytes);
    } else {
      loop.execute(() -> write(channel, bytes));
    }
    return true;
  }

  private void write(Channel channel, byte[] frame) {
    if (channel.isWritable()) {
      loop.write(channel, frame);
    }
  }

  NodeLoop loop() {
    return loop;
  }

  Executor blocking() {
    return blocking;
  }

  Local local() {
    return local;
  }

  Hello hello(String to) {
    return new Hello(fingerprint, local.clusterId(), self, to, port());
  }

  /** The reason to refuse a node that opened a connection; empty to accept it. */
  Optional<String> refusal(Hello hello) {
    if (!hello.to().equals(self)) {
      return Optional.of("this is " + self + ", not " + hello.to());
    } else if (!links.containsKey(hello.from())) {
      return Optional.of("no node named " + hello.from() + " is configured here");
    } else if (!hello.fingerprint().equals(fingerprint)) {
      return Optional.of("the nodes are configured differently");
    }
    return hello.clusterId().equals(local.clusterId())
        ? Optional.empty()
        : Optional.of("it belongs to another cluster, or doesn't know its own yet");
  }

  /** Registers a new inbound connection. */
  void accepted(Channel channel) {
    unknown.add(channel);
    channel.closeFuture().addListener(closed -> unknown.remove(channel));
    if (unknown.size() > MAX_UNKNOWN) {
      unknown.iterator().next().close();
    }
  }

  /** A node's connection takes the place of the one that it had. */
  void known(Hello hello, Channel channel) {
    unknown.remove(channel);
    Channel before = inbound.put(hello.from(), channel);
    if (before != null) {
      before.close();
    }
    channel.closeFuture().addListener(closed -> inbound.remove(hello.from(), channel));
    listens(hello.from(), hello.port());
  }

  /** Adds TLS to a new connection, if this cluster uses it. */
  void secure(Channel channel, String host, int port, boolean isClient) {
    encryption.ifPresent(
        tls ->
            channel
                .pipeline()
                .addLast(new SslHandler(tls.engine(host, port, isClient), blocking))
                .addLast(new PeerCheck(tls)));
  }

  static WriteBufferWaterMark waterMark() {
    return new WriteBufferWaterMark(MAX_WAITING_BYTES / 2, MAX_WAITING_BYTES);
  }
}
