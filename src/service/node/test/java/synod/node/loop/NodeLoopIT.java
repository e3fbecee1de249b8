package synod.node.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class NodeLoopIT {
  private final NodeLoop loop = new NodeLoop("test");
  private final CompletableFuture<Integer> tasksBeforeTimer = new CompletableFuture<>();
  private final CompletableFuture<Void> finished = new CompletableFuture<>();
  private int tasks;

  @AfterEach
  void stop() {
    loop.stop();
  }

  @Test
  void aChainOfSlowTasksDoesNotHoldBackTimers() throws Exception {
    loop.execute(
        () -> {
          loop.schedule(() -> tasksBeforeTimer.complete(tasks), 0, TimeUnit.NANOSECONDS);
          runSlowly();
        });

    // A timer that is due joins the queue behind the task that is already waiting.
    assertThat(tasksBeforeTimer.get(30, TimeUnit.SECONDS)).isLessThanOrEqualTo(2);
    finished.get(30, TimeUnit.SECONDS);
  }

  @Test
  void aStoppingLoopAcceptsNoFurtherConnection() throws Exception {
    AtomicInteger accepted = new AtomicInteger();
    Channel port = loop.acceptUntilStopped();
    port.config().setAutoRead(false);
    port.pipeline()
        .addLast(
            new ChannelInboundHandlerAdapter() {
              @Override
              public void channelRead(ChannelHandlerContext context, Object connection) {
                accepted.incrementAndGet();
                loop.register((Channel) connection);
                loop.stop();
              }
            });
    loop.register(port).sync();
    port.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)).sync();

    try (Socket first = new Socket();
        Socket second = new Socket()) {
      first.connect(port.localAddress());
      second.connect(port.localAddress());
      port.config().setAutoRead(true);
      loop.terminationFuture().get(30, TimeUnit.SECONDS);
    }

    assertThat(accepted).hasValue(1);
  }

  private void runSlowly() {
    for (long since = System.nanoTime(); System.nanoTime() - since <= NodeLoop.MAX_TASKS_NANOS; ) {
      Thread.onSpinWait();
    }
    if (++tasks < 5) {
      loop.execute(this::runSlowly);
    } else {
      finished.complete(null);
    }
  }
}
