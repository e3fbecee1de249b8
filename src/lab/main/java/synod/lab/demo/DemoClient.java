package synod.lab.demo;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import synod.cli.io.HttpNode;
import synod.lab.history.Bytes;
import synod.lab.history.Invocation;
import synod.lab.workload.Pace;
import synod.lab.workload.StoreClient;
import synod.lab.workload.Tally;

/**
 * One client of the demo. It puts, gets and deletes the keys of capital cities, and updates pairs
 * of keys in transactions.
 */
final class DemoClient {
  /** Minimum number of operations of each kind, regardless of the demo's duration. */
  private static final int AT_LEAST = 5;

  private static final List<Tally.Kind> MIX =
      List.of(
          Tally.Kind.PUT,
          Tally.Kind.PUT,
          Tally.Kind.GET,
          Tally.Kind.GET,
          Tally.Kind.DELETE,
          Tally.Kind.TRANSACTION);

  private final String name;
  private final String prefix;
  private final List<? extends HttpNode> nodes;
  private final StoreClient client;
  private final Random random;
  private long visits;

  /** A successful operation, for display. */
  record Sample(String client, String key, StoreClient.Done done) {}

  /**
   * @param prefix the prefix of all keys
   * @param random used only by this client
   */
  DemoClient(
      String name,
      String prefix,
      List<? extends HttpNode> nodes,
      StoreClient client,
      Random random) {
    this.name = name;
    this.prefix = prefix;
    this.nodes = nodes;
    this.client = client;
    this.random = random;
  }

  /**
   * Performs random operations until the run ends, and reports each successful operation as a
   * sample.
   */
  void run(Pace pace, BooleanSupplier goesOn, Consumer<Sample> samples) {
    List<Tally.Kind> first = new ArrayList<>();
    for (Tally.Kind kind : Tally.Kind.values()) {
      first.addAll(Collections.nCopies(AT_LEAST, kind));
    }
    Collections.shuffle(first, random);
    while (!first.isEmpty() || goesOn.getAsBoolean()) {
      DataSet.Item item = any(DataSet.ITEMS);
      StoreClient.Done done = perform(first.isEmpty() ? any(MIX) : first.remove(0), item);
      if (done.succeeded()) {
        samples.accept(new Sample(name, item.key(), done));
      }
      pace.await();
    }
  }

  /** Writes the initial value of a key. */
  void populate(DataSet.Item item) {
    client.write(put(item, item.value()), nodes);
  }

  /** Reads a key through every node. */
  void readEverywhere(DataSet.Item item) {
    nodes.forEach(node -> client.read(new Invocation.Get(key(item)), List.of(node)));
  }

  private StoreClient.Done perform(Tally.Kind kind, DataSet.Item item) {
    return switch (kind) {
      case PUT -> client.write(visit(item), nodes);
      case DELETE ->
          client.write(new Invocation.Delete(key(item), Invocation.Condition.NONE), nodes);
      case GET -> client.read(new Invocation.Get(key(item)), nodes);
      case TRANSACTION ->
          client.transact(
              Stream.of(item, any(DataSet.ITEMS)).distinct().map(this::visit).toList(), nodes);
    };
  }

  /** Returns a put operation with a unique value. */
  private Invocation visit(DataSet.Item item) {
    return put(item, item.value() + ", visit " + ++visits + " of " + name);
  }

  private Invocation put(DataSet.Item item, String value) {
    return new Invocation.Put(key(item), Bytes.utf8(value), Invocation.Condition.NONE);
  }

  private Bytes key(DataSet.Item item) {
    return Bytes.utf8(prefix + item.key());
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
