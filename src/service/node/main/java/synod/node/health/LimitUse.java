package synod.node.health;

import java.time.Duration;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import synod.logging.Log;

/**
 * How much of each {@link Limit} is used, and how often it has refused clients. This is the one
 * source of the metrics, the log lines and the health findings about these limits. Thread-safe.
 */
public final class LimitUse {
  /** Refusals are lasting once they have continued for this long. */
  static final Duration SUSTAINED = Duration.ofSeconds(5);

  /** Refusals have ended after this time without any. */
  static final Duration QUIET = Duration.ofSeconds(30);

  /** The current use of a limit and its size, in bytes or as a count. */
  public record Gauge(LongSupplier used, long size) {}

  /** The times of the first and the latest of consecutive refusals. */
  private record Period(long first, long latest) {}

  private final LongSupplier nanoClock;
  private final Map<Limit, Gauge> gauges = new EnumMap<>(Limit.class);
  private final Map<Limit, LongSupplier> queues = new EnumMap<>(Limit.class);
  private final Map<Limit, Period> periods = new EnumMap<>(Limit.class);
  private final Log log = Log.limited(LimitUse.class, 1);
  private final long[] counts = new long[Refusal.values().length];

  public LimitUse(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  /**
   * @param used may be called on any thread
   */
  public synchronized void track(Limit limit, LongSupplier used, long size) {
    gauges.put(limit, new Gauge(used, size));
  }

  /** The current use of a limit; 0 if it is not tracked. */
  public long used(Limit limit) {
    Gauge gauge = gauges().get(limit);
    return gauge == null ? 0 : gauge.used().getAsLong();
  }

  public synchronized Map<Limit, Gauge> gauges() {
    return Map.copyOf(gauges);
  }

  /**
   * @param waiting returns the number of requests that wait at the limit; may be called on any
   *     thread
   */
  public synchronized void trackWaiting(Limit limit, LongSupplier waiting) {
    queues.put(limit, waiting);
  }

  public synchronized Map<Limit, LongSupplier> queues() {
    return Map.copyOf(queues);
  }

  /** Records one refusal. */
  public void refused(Refusal refusal) {
    refused(refusal, 1);
  }

  /** Records refusals. Each kind is logged at most once in ten seconds. */
  public synchronized void refused(Refusal refusal, int count) {
    Limit limit = refusal.limit();
    long now = nanoClock.getAsLong();
    counts[refusal.ordinal()] += count;
    Period before = periods.get(limit);
    periods.put(limit, new Period(before == null || isExpired(before) ? now : before.first(), now));
    log.warn(refusal.message());
  }

  /** The number of these refusals since the node started. */
  public synchronized long count(Refusal refusal) {
    return counts[refusal.ordinal()];
  }

  /** The limits that have been refusing clients for {@link #SUSTAINED} or longer. */
  public synchronized List<Limit> sustained() {
    return Arrays.stream(Limit.values()).filter(this::isSustained).toList();
  }

  private boolean isSustained(Limit limit) {
    Period period = periods.get(limit);
    return period != null
        && !isExpired(period)
        && period.latest() - period.first() >= SUSTAINED.toNanos();
  }

  private boolean isExpired(Period period) {
    return nanoClock.getAsLong() - period.latest() > QUIET.toNanos();
  }
}
