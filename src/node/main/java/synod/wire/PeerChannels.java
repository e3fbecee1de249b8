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
import synod.model.RequestLimits;
import synod.paxos.Message;
import synod.paxos.Role;

/**
 * A node's peer connections for Paxos messages. Each node connects to every peer as soon as it
 * learns the peer's port, and sends only on that connection. It receives on the connections that
 * its peers opened.
 *
 * <p>A message may be lost, but it never arrives truncated, twice, or at a process other than the
 * connected peer. Messages to a slow peer are dropped above a buffer limit, so that it delays no
 * other peer. Thread-safe.
 */
public final class PeerChannels {
  /** Maximum size of a message: a full batch plus the largest command that any node admits. */
  private static final int MAX_MESSAGE_BYTES = 2 * RequestLimits.HIGHEST.maxBytes();

  /** Maximum size of a frame from a node that has identified itself. */
  static final int MAX_FRAME_BYTES = MAX_MESSAGE_BYTES + (1 << 20);

  /**
   * The queue size in bytes above which messages to a peer are dropped, until the queue has shrunk
   * by half. The limit leaves room for votes and heartbeats in addition to a gateway's four batches
   * of 1.5 MiB, or to two catch-up responses for a learner.
   */
  private static final int MAX_WAITING_BYTES = 8 << 20;

  /**
   * Maximum number of connections that have not sent a {@link Hello} yet. Above this limit, the
   * oldest is closed.
   */
  private static final int MAX_UNKNOWN = 64;

  /** This node's side of the connections. */
  public interface Local {
    /** Returns this node's cluster id, or an empty string while it is unknown. */
    String clusterId();

    /** Delivers a peer's message to a local role. Called on the loop's thread. */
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

  /** Inbound connections by peer name. Confined to the loop's thread. */
  private final Map<String, Channel> inbound = new HashMap<>();

  /**
   * Connections that have not sent a {@link Hello} yet, oldest first. Confined to the loop's
   * thread.
   */
  private final Set<Channel> unknown = new LinkedHashSet<>();

  /**
   * Binds the address and starts listening.
   *
   * @param address the bind address; port 0 for any free port
   * @param hosts the peers' hosts by node name
   * @param blocking runs DNS lookups and the computations of TLS handshakes
   * @throws IOException if the address cannot be bound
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
   * Sets the peers. A connection is opened once its peer has announced a port.
   *
   * @param hosts the hosts by node name. Connections to peers that are absent or have moved are
   *     closed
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

  /** Returns the port on which this node listens, to be announced to its peers. */
  public int port() {
    return ((InetSocketAddress) server.localAddress()).getPort();
  }

  /**
   * Sets the port on which another node listens.
   *
   * @param port 0 if the node has not announced a port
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
   * @return false, without sending, if there is no connection or the message is too large
   */
  public boolean send(String to, Role role, Message message) {
    OutboundConnection link = links.get(to);
    Channel channel = link == null ? null : link.channel();
    long size = MessageCodec.sizeOf(message);
    if (channel == null || size > MAX_MESSAGE_BYTES) {
      return false;
    }
    ByteWriter frame = ByteWriter.sharing((int) Math.min(size, 2 * ByteWriter.SHARED_BYTES));
    MessageCodec.write(frame.oneByte(Frame.MESSAGE), role, message);
    if (loop.inEventLoop()) {
      write(channel, frame);
    } else {
      loop.execute(() -> write(channel, frame));
    }
    return true;
  }

  private void write(Channel channel, ByteWriter frame) {
    if (channel.isWritable()) {
      loop.write(channel, FrameCodec.encoded(frame, channel.alloc()));
    }
  }

  /**
   * Reports that a peer's process is gone, so that a leader is replaced without waiting for a
   * timeout. Only a connection attempt that the peer refuses or closes is evidence: a timeout is
   * not, and a live peer may close an established connection.
   */
  void reportDown(String peer) {
    local.receive(peer, Role.ACCEPTOR, new Message.ProposerDown());
    local.receive(peer, Role.PROPOSER, new Message.ProposerDown());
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

  /** Registers a peer's connection after its hello, and closes the peer's previous connection. */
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
