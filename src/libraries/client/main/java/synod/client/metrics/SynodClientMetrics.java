package synod.client.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import synod.client.SynodClient;
import synod.client.access.InternalClient;
import synod.client.internal.Operations;
import synod.model.internal.CommandKind;
import synod.model.internal.Query;
import synod.model.request.Operation;
import synod.model.request.Outcome;

/**
 * Publishes the metrics of a client to Micrometer. Thread-safe.
 *
 * <ul>
 *   <li>{@code synod.client.operations} times operations, including their retries. The tag {@code
 *       operation} is, for example, {@code put}, and the tag {@code outcome} is {@code completed},
 *       {@code refused} or {@code unknown}. Each page of a range counts as one operation.
 *   <li>{@code synod.client.operations.active} is the number of unfinished operations.
 *   <li>{@code synod.client.leases} is the number of leases that the client keeps alive.
 *   <li>{@code synod.client.leases.lost} counts the leases that were lost while in use, for example
 *       by a lock or an election.
 * </ul>
 */
public final class SynodClientMetrics implements MeterBinder {
  private static final String OTHER = "other";
  private static final Map<Class<?>, String> QUERIES =
      Map.of(
          Query.Get.class, "get",
          Query.Range.class, "range",
          Query.ListChanges.class, "watch");

  private final SynodClient client;
  private final Tags tags;

  /** Creates the metrics of a client. */
  public SynodClientMetrics(SynodClient client) {
    this(client, Tags.empty());
  }

  /** Creates the metrics of a client, with tags that distinguish it from other clients. */
  public SynodClientMetrics(SynodClient client, Iterable<Tag> tags) {
    this.client = Objects.requireNonNull(client, "client");
    this.tags = Tags.of(tags);
  }

  /** Registers the metrics. Call this method once for each registry. */
  @Override
  public void bindTo(MeterRegistry registry) {
    Operations operations = InternalClient.operations(client);
    Gauge.builder("synod.client.operations.active", operations, Operations::active)
        .description("Unfinished operations, including the long poll of the watches")
        .tags(tags)
        .register(registry);
    Gauge.builder("synod.client.leases", client, InternalClient::openLeases)
        .description("Leases that the client keeps alive")
        .tags(tags)
        .register(registry);
    FunctionCounter.builder("synod.client.leases.lost", client, InternalClient::lostLeases)
        .description("Leases that were lost while in use")
        .tags(tags)
        .register(registry);

    // Registering a timer runs the application's meter filters, so the observer must not do it.
    Map<Object, Timers> timers = new HashMap<>();
    for (CommandKind kind : CommandKind.values()) {
      timers.put(kind, timers(registry, name(kind)));
    }
    QUERIES.forEach((type, name) -> timers.put(type, timers(registry, name)));
    Timers other = timers(registry, OTHER);
    operations.observe(
        (operation, outcome, nanos) ->
            timers
                .getOrDefault(type(operation), other)
                .select(outcome)
                .record(nanos, TimeUnit.NANOSECONDS));
  }

  /** A write is tagged with the name of its kind, except where a release has published another. */
  private static String name(CommandKind kind) {
    return switch (kind.effect()) {
      case COMPACTS, SESSION, USERS, MAINTENANCE -> OTHER;
      case ADDS, REMOVES, RENEWS ->
          switch (kind) {
            case TRANSACT -> "transaction";
            case GRANT_LEASE -> "lease_grant";
            case RENEW_LEASES -> "lease_renew";
            case REVOKE_LEASE -> "lease_revoke";
            default -> kind.name().toLowerCase(Locale.ROOT);
          };
    };
  }

  /** Returns the kind of a command, or the class of a query. */
  private static Object type(Operation operation) {
    return operation instanceof Operation.Write write
        ? write.command().kind()
        : ((Operation.Read) operation).query().getClass();
  }

  private Timers timers(MeterRegistry registry, String operation) {
    return new Timers(
        timer(registry, operation, "completed"),
        timer(registry, operation, "refused"),
        timer(registry, operation, "unknown"));
  }

  private Timer timer(MeterRegistry registry, String operation, String outcome) {
    return Timer.builder("synod.client.operations")
        .description("Duration of operations, including retries")
        .tags(tags.and("operation", operation, "outcome", outcome))
        .register(registry);
  }

  /** The timers of one kind of operation. */
  private record Timers(Timer completed, Timer refused, Timer unknown) {
    Timer select(Outcome outcome) {
      if (outcome instanceof Outcome.Refused) {
        return refused;
      }
      return outcome instanceof Outcome.Unknown ? unknown : completed;
    }
  }
}
