package synod.server.contract;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.DataInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;
import java.util.stream.Stream;
import synod.client.Lease;
import synod.client.Pending;
import synod.client.RangeQuery;
import synod.client.ReadOptions;
import synod.client.SynodClient;
import synod.client.WatchQuery;
import synod.client.WriteOptions;
import synod.client.access.InternalClient;
import synod.client.exception.RefusedException;
import synod.model.KeyRange;
import synod.model.KeyValue;
import synod.model.Reason;
import synod.model.internal.Command;
import synod.model.internal.Query;
import synod.model.internal.Selection;
import synod.model.internal.Transaction;
import synod.model.request.ClientCodec;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.model.request.Request;

/**
 * The Java client, which sends batches to a node, or calls an embedded replica or the test kit.
 *
 * @param web sends a batch whose response is read slowly, which the client never does
 */
record JavaDoor(SynodClient client, WebClient web) implements Door.Full {
  @Override
  public void put(String key, String value) {
    call(client.put(key, value)::block);
  }

  @Override
  public Optional<String> replace(String key, String value) {
    return call(client.put(key, value, WriteOptions.DEFAULT.withPrevious())::block)
        .previous()
        .map(KeyValue::text);
  }

  @Override
  public void delete(String key) {
    call(client.delete(key)::block);
  }

  @Override
  public void deleteAll(String prefix) {
    call(client.transaction().deletePrefix(prefix).commit()::block);
  }

  @Override
  public long count(String prefix) {
    return call(client.count(RangeQuery.prefix(prefix))::block);
  }

  @Override
  public List<String> putAndList(String key, String prefix) {
    return call(client.transaction().put(key, "").get(RangeQuery.prefix(prefix)).commit()::block)
        .steps()
        .get(1)
        .entries()
        .stream()
        .map(KeyValue::text)
        .toList();
  }

  @Override
  public Runnable beginPutAndList(String key, String prefix) {
    Selection listed = Selection.all(KeyRange.withPrefix(prefix.getBytes(UTF_8)));
    List<Transaction.Step> steps =
        List.of(
            new Transaction.Put(key.getBytes(UTF_8), new byte[0], false, 0, false),
            new Transaction.Read(listed, 0));
    Command command = new Command.Transact(new Transaction(List.of(), steps, List.of()));
    Request request = new Request(1, new Operation.Write(command), null, 30_000);
    DataInputStream body =
        new DataInputStream(
            web.send("POST", "/v1/batch", ClientCodec.encodeRequests(List.of(request))));
    return () -> {
      Outcome outcome;
      do {
        outcome = nextReply(body);
      } while (outcome instanceof Outcome.Partial);
      if (!(outcome instanceof Outcome.Written written)) {
        throw new AssertionError("an applied write has the outcome " + outcome);
      } else if (written.reads().isEmpty()) {
        throw new IllegalStateException("the last entries are missing");
      }
    };
  }

  private static Outcome nextReply(DataInputStream body) {
    try {
      return ClientCodec.decodeReplies(body.readNBytes(body.readInt())).getFirst().outcome();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  @Override
  public Optional<String> get(String key, boolean isStale) {
    return call(client.get(key, isStale ? ReadOptions.STALE : ReadOptions.LINEARIZABLE)::block)
        .text();
  }

  @Override
  public List<String> list(String prefix) {
    return call(client.range(RangeQuery.prefix(prefix))::block).entries().stream()
        .map(KeyValue::text)
        .toList();
  }

  @Override
  public Iterator<String> watch(String key) {
    long next = call(client.get(key)::block).revision() + 1;
    BlockingQueue<Optional<String>> values = new LinkedBlockingQueue<>();
    client
        .watchEach(WatchQuery.key(key).from(next), change -> values.add(change.text()))
        .ended()
        .whenComplete((done, failure) -> values.add(Optional.empty()));
    return Stream.generate(() -> take(values))
        .takeWhile(Optional::isPresent)
        .map(Optional::get)
        .iterator();
  }

  @Override
  public void attach(String key, long lease) {
    call(client.put(key, "", WriteOptions.DEFAULT.withLease(lease))::block);
  }

  @Override
  public long grantLease() {
    Lease lease = call(client.grantLease(Duration.ofSeconds(TTL_SECONDS))::block);
    lease.stopRenewing();
    return lease.id();
  }

  @Override
  public void renewLease(long lease) {
    call(client.keepLease(lease)::block).stopRenewing();
  }

  /** The client revokes only a lease that it has renewed, which needs the same permission. */
  @Override
  public void revokeLease(long lease) {
    Command revoke = new Command.RevokeLease(lease);
    call(Pending.of(InternalClient.operations(client).write(revoke, null, done -> done))::block);
  }

  @Override
  public List<String> keysOfLease(long lease) {
    Query.LeaseAnswer answer = (Query.LeaseAnswer) ask(new Query.GetLease(lease, new byte[0], 100));
    return answer.keys().stream().map(key -> new String(key, UTF_8)).toList();
  }

  @Override
  public List<Long> leases() {
    Query.LeasesAnswer answer = (Query.LeasesAnswer) ask(new Query.ListLeases(0, 100));
    return answer.leases().stream().map(Query.OpenLease::id).toList();
  }

  private Query.Answer ask(Query query) {
    Operation read = new Operation.LinearizableRead(query);
    return call(
        Pending.of(InternalClient.operations(client).read(read, null, done -> done))::block);
  }

  @Override
  public void compact(long revision) {
    call(client.compact(revision)::block);
  }

  @Override
  public void close() {
    client.close();
    web.close();
  }

  private static <T> T take(BlockingQueue<T> queue) {
    try {
      return queue.take();
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  private static <T> T call(Supplier<T> operation) {
    try {
      return operation.get();
    } catch (RefusedException e) {
      throw e.reason() == Reason.PERMISSION_DENIED ? new Denied() : e;
    }
  }
}
