package synod.bench;

import static synod.bench.Checks.atLeast;
import static synod.bench.Checks.inRange;
import static synod.bench.Checks.oneOf;
import static synod.bench.Checks.require;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import picocli.CommandLine.Option;
import synod.bench.load.Distribution;
import synod.bench.load.KeyGenerator;
import synod.bench.load.Load;
import synod.bench.load.Mix;
import synod.bench.load.OperationKind;
import synod.bench.load.Size;
import synod.bench.load.Workload;
import synod.bench.load.Zipf;
import synod.model.internal.RequestLimits;

/** Options that define the workload. */
final class LoadOptions {
  private static final String MIX = "mix";
  private static final String ZIPF = "zipf";

  @Option(
      names = "--operations",
      split = ",",
      paramLabel = "OPERATION",
      defaultValue = "put,get",
      description =
          "Operations to measure: put, get, delete, txn (if its key exists, puts two keys and gets one), mix (${DEFAULT-VALUE}).")
  private List<String> operations;

  @Option(
      names = "--mix",
      paramLabel = "KIND:WEIGHT,...",
      defaultValue = "get:90,put:10",
      description = "Weights of the operations in mix (${DEFAULT-VALUE}).")
  private String mix;

  @Option(
      names = "--outstanding",
      split = ",",
      paramLabel = "N",
      defaultValue = "1,16,64,256",
      description = "Operations in flight; each number is a separate load (${DEFAULT-VALUE}).")
  private List<Integer> outstanding;

  @Option(
      names = "--clients",
      split = ",",
      paramLabel = "N",
      defaultValue = "1",
      description =
          "Independent clients in this process, each with its own session and connections, among which the operations in flight are divided evenly; each number is a separate load (${DEFAULT-VALUE}).")
  private List<Integer> clients;

  @Option(
      names = "--rate",
      split = ",",
      paramLabel = "RATE",
      description =
          "Start operations at this fixed rate per second (an open loop), whether or not earlier operations have finished. Latency counts from the time when an operation was due.")
  private List<Integer> rates = List.of();

  @Option(
      names = "--outstanding-max",
      paramLabel = "N",
      defaultValue = "2048",
      description =
          "With --rate: maximum number of operations in flight; further operations wait (${DEFAULT-VALUE}).")
  private int outstandingMax;

  @Option(
      names = "--keys",
      split = ",",
      paramLabel = "N",
      defaultValue = "10000",
      description = "Number of keys; give several to compare them (${DEFAULT-VALUE}).")
  private List<Integer> keys;

  @Option(
      names = "--key-bytes",
      paramLabel = "N",
      defaultValue = "16",
      description = "Size of each key (${DEFAULT-VALUE}).")
  private int keyBytes;

  @Option(
      names = "--value-bytes",
      split = ",",
      paramLabel = "N",
      defaultValue = "100",
      description = "Size of each value; give several to compare them (${DEFAULT-VALUE}).")
  private List<Integer> valueBytes;

  @Option(
      names = "--distribution",
      paramLabel = "WHICH",
      defaultValue = "uniform",
      description = "Distribution of operations over keys: uniform or zipf (${DEFAULT-VALUE}).")
  private String distribution;

  @Option(
      names = "--zipf-exponent",
      paramLabel = "S",
      defaultValue = "0.99",
      description =
          "Exponent of the Zipf distribution: larger values are more skewed (${DEFAULT-VALUE}).")
  private double zipfExponent;

  @Option(
      names = "--consistency",
      paramLabel = "WHICH",
      defaultValue = "linearizable",
      description = "Consistency of gets: linearizable or stale (${DEFAULT-VALUE}).")
  private String consistency;

  @Option(
      names = "--seed",
      paramLabel = "N",
      description = "Seed for values and for the order of keys (random by default).")
  private long seed = new Random().nextLong() >>> 1;

  /**
   * @throws IllegalArgumentException naming the invalid option
   */
  void check(List<Integer> nodes) {
    outstanding.forEach(count -> inRange("--outstanding", count, 1, Checks.OUTSTANDING_MAX));
    inRange("--outstanding-max", outstandingMax, 1, Checks.OUTSTANDING_MAX);
    clients.forEach(count -> inRange("--clients", count, 1, Checks.CLIENTS_MAX));
    rates.forEach(rate -> atLeast("--rate", rate, 1));
    keys.forEach(count -> atLeast("--keys", count, 1));
    inRange("--key-bytes", keyBytes, 1, RequestLimits.KEY_ALLOWANCE);
    valueBytes.forEach(bytes -> inRange("--value-bytes", bytes, 0, RequestLimits.DEFAULT_BYTES));
    oneOf("--distribution", distribution, "uniform", ZIPF);
    require(zipfExponent > 0 && zipfExponent <= 10, "--zipf-exponent: above 0 and up to 10");
    oneOf("--consistency", consistency, "linearizable", "stale");
    sizes(nodes).forEach(this::workload);

    List<Load> loads = loads();
    require(Set.copyOf(loads).size() == loads.size(), "a load is listed twice");
    String limit = rates.isEmpty() ? "--outstanding" : "--outstanding-max";
    for (Load load : loads) {
      require(
          load.clients() <= load.outstanding(),
          "--clients: %d clients need %s %d or more, not %d"
              .formatted(load.clients(), limit, load.clients(), load.outstanding()));
      require(
          !keys.contains(1) || !load.mix().weights().containsKey(OperationKind.TXN),
          "--keys: txn needs at least 2");
    }
  }

  List<Size> sizes(List<Integer> nodes) {
    return Size.of(nodes, keys, valueBytes);
  }

  /**
   * Returns one {@link Load} for each combination of operation mix, concurrency or rate, and client
   * count.
   */
  List<Load> loads() {
    List<Load> loads = new ArrayList<>();
    for (String operation : operations) {
      Mix weights = mixOf(operation);
      if (rates.isEmpty()) {
        outstanding.forEach(count -> loads.add(Load.of(operation, weights, count, 0)));
      } else {
        rates.forEach(rate -> loads.add(Load.of(operation, weights, outstandingMax, rate)));
      }
    }
    return loads.stream().flatMap(load -> clients.stream().map(load::by)).toList();
  }

  private Mix mixOf(String operation) {
    if (!operation.equals(MIX)) {
      oneOf("--operations", operation, "put", "get", "delete", "txn", MIX);
      return Mix.of(Mix.kind(operation));
    }
    try {
      return Mix.parse(mix);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("--mix: " + e.getMessage(), e);
    }
  }

  /**
   * @throws IllegalArgumentException if the key length is too short for that many distinct keys
   */
  Workload workload(Size size) {
    int count = size.keys();
    Distribution choice =
        distribution.equals(ZIPF) ? new Zipf(count, zipfExponent) : Distribution.uniform(count);
    try {
      return new Workload(new KeyGenerator(count, keyBytes), size.valueBytes(), choice, seed);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("--keys: " + e.getMessage(), e);
    }
  }

  boolean stale() {
    return consistency.equals("stale");
  }
}
