package synod.teaching.demo;

import static java.util.Map.entry;
import static synod.teaching.workload.OperationTally.Kind.DELETE;
import static synod.teaching.workload.OperationTally.Kind.GET;
import static synod.teaching.workload.OperationTally.Kind.PUT;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import synod.checker.history.Bytes;
import synod.checker.history.Invocation;
import synod.checker.history.Invocation.Condition;
import synod.cli.http.HttpNode;
import synod.teaching.workload.OperationPacer;
import synod.teaching.workload.OperationTally;
import synod.teaching.workload.StoreClient;

/** One client of the demo. It puts, gets and deletes the keys of capital cities. */
final class DemoClient {
  /** The demo's data set: the capital city of each country. */
  static final Map<String, String> CAPITALS =
      new TreeMap<>(
          Map.ofEntries(
              entry("austria", "Vienna"),
              entry("belgium", "Brussels"),
              entry("denmark", "Copenhagen"),
              entry("finland", "Helsinki"),
              entry("france", "Paris"),
              entry("germany", "Berlin"),
              entry("greece", "Athens"),
              entry("iceland", "Reykjavik"),
              entry("ireland", "Dublin"),
              entry("italy", "Rome"),
              entry("netherlands", "Amsterdam"),
              entry("norway", "Oslo"),
              entry("poland", "Warsaw"),
              entry("portugal", "Lisbon"),
              entry("spain", "Madrid"),
              entry("sweden", "Stockholm")));

  private static final List<String> COUNTRIES = List.copyOf(CAPITALS.keySet());

  /** Minimum number of operations of each kind, regardless of the demo's duration. */
  private static final int AT_LEAST = 5;

  private static final List<OperationTally.Kind> MIX = List.of(PUT, PUT, GET, GET, DELETE);

  private final List<? extends HttpNode> nodes;
  private final StoreClient client;
  private final Random random;
  private long visits;

  /**
   * Creates a client.
   *
   * @param random used only by this client
   */
  DemoClient(List<? extends HttpNode> nodes, StoreClient client, Random random) {

    this.nodes = nodes;
    this.client = client;
    this.random = random;
  }

  /** Performs random operations until the run ends, and reports each successful operation. */
  void run(OperationPacer pace, BooleanSupplier goesOn, Consumer<StoreClient.Done> successes) {
    List<OperationTally.Kind> first = new ArrayList<>();
    for (OperationTally.Kind kind : List.of(PUT, GET, DELETE)) {
      first.addAll(Collections.nCopies(AT_LEAST, kind));
    }
    Collections.shuffle(first, random);
    while (!first.isEmpty() || goesOn.getAsBoolean()) {
      String country = any(COUNTRIES);
      StoreClient.Done done = perform(first.isEmpty() ? any(MIX) : first.remove(0), country);
      if (done.succeeded()) {
        successes.accept(done);
      }
      pace.await();
    }
  }

  /** Reads every key through every node. */
  void readEverywhere() {
    COUNTRIES.forEach(country -> client.readEverywhere(key(country), nodes));
  }

  private StoreClient.Done perform(OperationTally.Kind kind, String country) {
    return switch (kind) {
      case PUT -> client.write(visit(country), nodes);
      case DELETE -> client.write(new Invocation.Delete(key(country), Condition.NONE), nodes);
      case GET -> client.read(new Invocation.Get(key(country)), nodes);
      case TRANSACTION -> throw new IllegalArgumentException("the demo sends no transactions");
    };
  }

  /** Returns a put operation with a unique value. */
  private Invocation visit(String country) {
    return put(country, CAPITALS.get(country) + ", visit " + ++visits + " of " + client.name());
  }

  private Invocation put(String country, String value) {
    return new Invocation.Put(key(country), Bytes.utf8(value), Condition.NONE);
  }

  private Bytes key(String country) {
    return Bytes.utf8("capital/" + country);
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
