package synod.lab.demo;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import synod.cli.io.HttpNode;
import synod.lab.history.Bytes;
import synod.lab.history.Invocation;
import synod.lab.history.Response;
import synod.lab.workload.Pace;
import synod.lab.workload.StoreClient;
import synod.lab.workload.Tally;

/**
 * One client of the demo. It puts, gets and deletes capitals, updates pairs of them in
 * transactions, and counts the outcomes.
 */
final class DemoClient implements Runnable {
  /** Minimum number of operations of each kind, however short the demo. */
  static final int AT_LEAST = 5;

  private final String name;
  private final String prefix;
  private final List<? extends HttpNode> nodes;
  private final StoreClient client;
  private final Tally tally;
  private final Random random;
  private final long pauseNanos;
  private final BooleanSupplier goesOn;
  private long visits;

  /**
   * @param prefix the prefix of all keys
   * @param random used only by this client
   * @param pauseNanos the pause between two operations
   */
  DemoClient(
      String name,
      String prefix,
      List<? extends HttpNode> nodes,
      StoreClient client,
      Tally tally,
      Random random,
      long pauseNanos,
      BooleanSupplier goesOn) {
    this.name = name;
    this.prefix = prefix;
    this.nodes = nodes;
    this.client = client;
    this.tally = tally;
    this.random = random;
    this.pauseNanos = pauseNanos;
    this.goesOn = goesOn;
  }

  @Override
  public void run() {
    List<Tally.Kind> first = new ArrayList<>();
    for (Tally.Kind kind : Tally.Kind.values()) {
      first.addAll(Collections.nCopies(AT_LEAST, kind));
    }
    Collections.shuffle(first, random);
    Pace pace = new Pace(pauseNanos);
    while (!first.isEmpty() || goesOn.getAsBoolean()) {
      DataSet.Item item = DataSet.ITEMS.get(random.nextInt(DataSet.ITEMS.size()));
      perform(first.isEmpty() ? draw() : first.remove(0), item);
      pace.await();
    }
  }

  /** Sets the first value of a key. */
  void populate(DataSet.Item item) {
    put(item, item.value());
  }

  /** Reads a key through every node. */
  void readEverywhere(DataSet.Item item) {
    for (HttpNode node : nodes) {
      get(item, List.of(node));
    }
  }

  private Tally.Kind draw() {
    int dice = random.nextInt(6);
    if (dice < 4) {
      return dice < 2 ? Tally.Kind.PUT : Tally.Kind.GET;
    }
    return dice < 5 ? Tally.Kind.DELETE : Tally.Kind.TRANSACTION;
  }

  private void perform(Tally.Kind kind, DataSet.Item item) {
    switch (kind) {
      case PUT -> put(item, DataSet.visit(item, name, ++visits));
      case DELETE ->
          count(
              kind,
              item,
              client.write(new Invocation.Delete(key(item), Invocation.Condition.NONE), nodes));
      case GET -> get(item, nodes);
      case TRANSACTION -> count(kind, item, client.transact(together(item), nodes));
    }
  }

  private void put(DataSet.Item item, String value) {
    count(Tally.Kind.PUT, item, client.write(putting(item, value), nodes));
  }

  private Invocation putting(DataSet.Item item, String value) {
    return new Invocation.Put(key(item), Bytes.utf8(value), Invocation.Condition.NONE);
  }

  /** Returns the puts that record a visit to this capital and to another random one. */
  private List<Invocation> together(DataSet.Item item) {
    DataSet.Item other = DataSet.ITEMS.get(random.nextInt(DataSet.ITEMS.size()));
    return Stream.of(item, other)
        .distinct()
        .map(each -> putting(each, DataSet.visit(each, name, ++visits)))
        .toList();
  }

  private void get(DataSet.Item item, List<? extends HttpNode> at) {
    count(Tally.Kind.GET, item, client.read(new Invocation.Get(key(item)), at));
  }

  private Bytes key(DataSet.Item item) {
    return Bytes.utf8(prefix + item.key());
  }

  private void count(Tally.Kind kind, DataSet.Item item, StoreClient.Done done) {
    if (!done.succeeded()) {
      tally.failed(kind);
      return;
    }
    tally.succeeded(
        new Tally.Sample(
            name,
            kind,
            item.key(),
            done.node(),
            describe(done.outcome()),
            done.slot(),
            done.micros()),
        done.endNanos());
  }

  private static String describe(Response outcome) {
    if (outcome instanceof Response.Applied applied) {
      return "revision " + applied.revision();
    } else if (outcome instanceof Response.Read read) {
      return read.seen().toString();
    }
    return outcome.toString();
  }
}
