package synod.bench.scenario;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import synod.bench.load.Driver;
import synod.bench.load.KeyAccess;
import synod.bench.load.LostException;
import synod.bench.load.OperationKind;
import synod.bench.load.OutcomeCounts;
import synod.bench.load.Schedule;
import synod.bench.target.EtcdDriver;

/**
 * A set of watches on one prefix at one server, using etcd's gRPC API. As in etcd's client library,
 * each client has its own connection and multiplexes all its watches over one stream. Not
 * thread-safe.
 */
final class Watchers implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(15);
  private static final long POLL_MILLIS = 1;
  private static final int KEYS = 100;
  private static final int VALUE_BYTES = 100;

  private final String prefix;
  private final int count;
  private final List<ManagedChannel> clients = new ArrayList<>();

  /** Counts each created watch as a success. */
  private final OutcomeCounts begun = new OutcomeCounts();

  /** Counts each event as a success, with its delay as the latency. */
  private final OutcomeCounts events = new OutcomeCounts();

  /**
   * Creates the watches.
   *
   * @param count a multiple of the number of clients
   */
  Watchers(InetSocketAddress server, String prefix, int count, int clients) {
    this.prefix = prefix;
    this.count = count;
    for (int i = 0; i < clients; i++) {
      ManagedChannel client = EtcdDriver.connect(server);
      this.clients.add(client);
      StreamObserver<WatchRequest> call = EtcdDriver.watch(client, this::receive, begun::failed);
      for (int watch = 0; watch < count / clients; watch++) {
        call.onNext(request());
      }
    }
  }

  private WatchRequest request() {
    byte[] end = prefix.getBytes(StandardCharsets.US_ASCII);
    end[end.length - 1]++;
    return WatchRequest.newBuilder()
        .setCreateRequest(
            WatchCreateRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(prefix))
                .setRangeEnd(ByteString.copyFrom(end)))
        .build();
  }

  /** Receives a response of a watch stream. Called on gRPC's network threads. */
  private void receive(WatchResponse answer) {
    if (answer.getCreated()) {
      begun.succeeded();
    }
    long now = System.nanoTime();
    for (Event event : answer.getEventsList()) {
      events.succeeded(now - event.getKv().getValue().asReadOnlyByteBuffer().getLong());
    }
  }

  /**
   * Waits until all watches have been created.
   *
   * @throws LostException if a watch is rejected or the wait times out
   */
  void awaitBegun() throws InterruptedException {
    await(begun, count, "watches were created");
  }

  /**
   * Puts watched keys at a steady rate, and waits until every watch has received all events.
   *
   * @param rate puts per second
   * @return the delays in nanoseconds between a put's due time and the arrival of its event at each
   *     watch
   * @throws LostException if a put fails, or events are missing
   */
  Histogram measure(Driver writer, int rate, Duration window) throws InterruptedException {
    events.take();
    long expected = events.successes();
    OutcomeCounts puts = new OutcomeCounts();
    Schedule schedule = new Schedule(System.nanoTime(), rate);
    long number = Math.max(1, window.toMillis() * rate / 1_000);
    for (int i = 0; i < number; i++) {
      long due = schedule.await(i, () -> false);
      writer.send(put(i % KEYS, due), puts);
      expected += count;
    }
    await(puts, number, "puts were answered");
    await(events, expected, "events arrived");
    return events.take();
  }

  private KeyAccess put(int key, long due) {
    byte[] value = ByteBuffer.allocate(VALUE_BYTES).putLong(due).array();
    return new KeyAccess(
        OperationKind.PUT, (prefix + key).getBytes(StandardCharsets.US_ASCII), null, value);
  }

  private void await(OutcomeCounts outcomes, long expected, String what)
      throws InterruptedException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (outcomes.successes() < expected) {
      for (OutcomeCounts each : List.of(outcomes, begun)) {
        if (each.failures() > 0) {
          throw new LostException(each.lastFailure());
        }
      }
      if (System.nanoTime() - deadline > 0) {
        throw new LostException(
            "only %,d of %,d %s within %d s"
                .formatted(outcomes.successes(), expected, what, TIMEOUT.toSeconds()));
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
  }

  @Override
  public void close() {
    clients.forEach(ManagedChannel::shutdownNow);
  }
}
