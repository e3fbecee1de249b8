package synod.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.io.IOException;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import synod.node.health.Refusal;
import synod.node.loop.NodeLoop;

/** The order in which waiting connections start or are closed, with manual time. */
class BacklogIT {
  private final FakeNetwork network = new FakeNetwork(1 << 20);
  private final NodeLoop thread = new NodeLoop("test");
  private final List<SocketChannel> sockets = new ArrayList<>();
  private final BlockingQueue<SelectableChannel> started = new LinkedBlockingQueue<>();

  /** The number of connections that the backlog may start at its next attempt. */
  private final AtomicInteger room = new AtomicInteger();

  /** Without free file descriptors, a backlog has its smallest capacity. */
  private final Backlog backlog =
      new Backlog(network.loop, network.limits, () -> room.getAndSet(0), () -> 0);

  private final ListeningChannel port = new ListeningChannel(network.loop, backlog, false);

  @BeforeEach
  void register() throws InterruptedException {
    port.pipeline()
        .addLast(
            new ChannelInboundHandlerAdapter() {
              @Override
              public void channelRead(ChannelHandlerContext context, Object channel) {
                started.add(((ClientChannel) channel).unsafe().ch());
              }
            });
    thread.register(port).sync();
  }

  @AfterEach
  void close() throws InterruptedException {
    port.close().sync();
    sockets.forEach(Backlog::close);
    thread.stop();
  }

  private SocketChannel add() throws IOException {
    SocketChannel socket = SocketChannel.open();
    sockets.add(socket);
    assertThat(backlog.hasRoom()).isTrue();
    backlog.add(port, socket);
    return socket;
  }

  private SelectableChannel startOne() throws InterruptedException {
    room.set(1);
    network.advance(Backlog.PAUSE);
    return started.poll(20, TimeUnit.SECONDS);
  }

  @Test
  void theOldestStartsFirstInABurstAndTheNewestUnderALastingOverload() throws Exception {
    SocketChannel first = add();
    SocketChannel second = add();
    network.runFor(Backlog.BURST.dividedBy(2));
    assertThat(startOne()).isSameAs(first);

    network.runFor(Backlog.BURST);
    SocketChannel newest = add();
    assertThat(startOne()).isSameAs(newest);
    assertThat(startOne()).isSameAs(second);

    SocketChannel firstOfNextBurst = add();
    add();
    assertThat(startOne()).isSameAs(firstOfNextBurst);
  }

  @Test
  void aFullBacklogGivesThePlaceOfAnOldConnectionToANewOne() throws Exception {
    for (int i = 0; i < Backlog.MAX_QUEUED; i++) {
      add();
    }
    assertThat(backlog.hasRoom()).isFalse();

    network.runFor(Backlog.REPLACEABLE_AFTER.multipliedBy(2));
    add();

    assertThat(sockets).filteredOn(socket -> !socket.isOpen()).containsExactly(sockets.get(0));
    assertThat(network.limits.count(Refusal.LATE_CONNECTION)).isOne();
    port.close().sync();
    assertThat(sockets).noneMatch(SocketChannel::isOpen);
  }
}
