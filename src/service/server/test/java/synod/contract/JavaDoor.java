package synod.contract;

import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;
import java.util.stream.Stream;
import synod.client.RangeQuery;
import synod.client.ReadOptions;
import synod.client.SynodClient;
import synod.client.WatchQuery;
import synod.client.WriteOptions;
import synod.client.exception.RefusedException;
import synod.model.KeyValue;
import synod.model.Reason;

/** The Java client, which sends batches to a node or calls an embedded replica. */
record JavaDoor(SynodClient client) implements Door {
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
  public void close() {
    client.close();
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
