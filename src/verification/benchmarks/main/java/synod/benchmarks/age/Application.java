package synod.benchmarks.age;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toMap;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import synod.benchmarks.cluster.Retry;
import synod.benchmarks.cluster.Servers.Member;
import synod.cli.http.Http;
import synod.cli.io.CommandFailedException;
import synod.client.Lease;
import synod.client.Ownership;
import synod.client.PrefixCache;
import synod.client.RangeQuery;
import synod.client.SynodClient;
import synod.client.WatchQuery;
import synod.client.WriteOptions;
import synod.client.config.ClientSettings;
import synod.model.KeyValue;

/**
 * A quiet application that keeps one client, lock, watch and cache for its whole life. Its methods
 * throw a {@link CommandFailedException} if any of these goes wrong. Not thread-safe.
 */
final class Application implements AutoCloseable {
  static final String USER = "app";
  static final String PASSWORD = "secret";

  private static final Duration TIMEOUT = Duration.ofMinutes(5);
  private static final Duration TTL = Duration.ofMinutes(30);
  private static final int SETTINGS = 50;
  private static final long STEPS_PER_RECORD = Duration.ofMinutes(10).dividedBy(TimeLapse.STEP);
  private static final long STEPS_PER_VISIT = Duration.ofHours(2).dividedBy(TimeLapse.STEP);

  private final List<Member> members;
  private final SynodClient client;
  private final List<SynodClient> readers;
  private final Ownership lock;
  private final PrefixCache cache;
  private final BlockingQueue<String> watched = new LinkedBlockingQueue<>();
  private final Map<String, String> written = new HashMap<>();
  private long revision;
  private long steps;
  private long records;

  Application(List<Member> members) throws InterruptedException {
    this.members = members;
    String urls = members.stream().map(Member::url).collect(joining(","));
    client = SynodClient.connect(settings().address(urls).build());
    readers = members.stream().map(this::connect).toList();
    lock = client.lock("held", TTL).acquire();
    cache = client.cache("settings/").block();
    var watch =
        client.watchEach(
            WatchQuery.prefix("settings/"),
            change -> watched.add(change.text().orElse("a deletion")));
    watch.ended().whenComplete((none, failure) -> watched.add("its end (" + failure + ")"));
    watch.started().block();
  }

  private ClientSettings.Builder settings() {
    return ClientSettings.builder()
        .tls(members.get(0).security().context().orElseThrow())
        .user(USER, PASSWORD)
        .attemptTimeout(TimeLapse.STEP.multipliedBy(3))
        .requestTimeout(TIMEOUT)
        .sessionTtl(TTL);
  }

  private SynodClient connect(Member member) {
    return SynodClient.connect(
        settings()
            .node(member.name(), member.address().getHostString(), member.address().getPort())
            .build());
  }

  /** Does the work between two jumps of the clock. */
  void step() throws IOException, InterruptedException {
    String key = "settings/" + ++steps % SETTINGS;
    String value = "step " + steps;
    revision = client.put(key, value).block().revision();
    written.put(key, value);
    // Reading from each member in turn keeps the clock from running away from a slow member.
    SynodClient reader = readers.get((int) (steps % readers.size()));
    expect("a read", Optional.of(value), reader.get(key).block().text());
    expect("the watch", value, watched.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
    expect("the lock's loss reason", Optional.empty(), lock.lossReason());
    if (steps % STEPS_PER_RECORD == 0) {
      // These keys add hardly any data, but keep the compaction of the history from emptying old
      // tables.
      client.put("records/" + records++, value).block();
      Lease lease = client.grantLease(TTL).block();
      client.put("leased/" + records, value, WriteOptions.DEFAULT.withLease(lease)).block();
      lease.stopRenewing();
    }
    if (steps % STEPS_PER_VISIT == 0) {
      verify(members.get((int) (steps / STEPS_PER_VISIT % members.size())));
    }
  }

  /** Checks the data, the cache, the lock and the leases with a new client of one member. */
  void verify(Member member) throws IOException {
    var scrape = Http.request(member.url() + "/metrics").timeout(TIMEOUT);
    member.security().http().ask(scrape).requireOk();
    try (SynodClient visitor = connect(member)) {
      List<KeyValue> stored = visitor.range(RangeQuery.prefix("settings/")).block().entries();
      expect(
          member.name(),
          written,
          stored.stream().collect(toMap(KeyValue::keyText, KeyValue::text)));
      expect("the count of records", records, visitor.count(RangeQuery.prefix("records/")).block());
      Retry.await(TIMEOUT, "the cache is outdated", () -> cache.revision() >= revision);
      expect("the cache", stored, List.copyOf(cache.entries().values()));
      expect("a rival for the lock", Optional.empty(), visitor.lock("held", TTL).tryAcquire());
      // A lease lasts at most three times its TTL.
      long leased = visitor.count(RangeQuery.prefix("leased/")).block();
      if (leased > 1 + 3 * TTL.dividedBy(TimeLapse.STEP) / STEPS_PER_RECORD) {
        throw new CommandFailedException(leased + " abandoned leases have not expired");
      }
    }
  }

  private static void expect(String source, Object expected, Object actual) {
    if (!expected.equals(actual)) {
      throw new CommandFailedException(source + " has " + actual + " instead of " + expected);
    }
  }

  @Override
  public void close() {
    readers.forEach(SynodClient::close);
    client.close();
  }
}
