package synod.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import synod.client.internal.Operations;
import synod.client.thread.Scheduler;
import synod.model.Reason;
import synod.model.internal.Command;
import synod.model.internal.KvLimits;
import synod.model.internal.LeaseBudget;
import synod.model.internal.Result;
import synod.model.request.Operation;
import synod.model.request.Outcome;

/**
 * Renews a client's leases in batches. When one lease is due, every lease that is at least halfway
 * to its renewal joins it, so the number of requests does not grow with each lease. Thread-safe.
 */
final class LeaseRenewer {
  /** Delay before a failed renewal is retried. */
  private static final Duration PAUSE = Duration.ofMillis(100);

  private final Operations operations;
  private final Scheduler scheduler;
  private final RetryLogger retries;

  /** The leases without a renewal in flight, and their timers. */
  @GuardedBy("this")
  private final Map<Lease, Future<?>> waiting = new LinkedHashMap<>();

  LeaseRenewer(Operations operations, Scheduler scheduler, RetryLogger retries) {
    this.operations = operations;
    this.scheduler = scheduler;
    this.retries = retries;
  }

  /** Schedules the next renewal of leases. */
  synchronized void schedule(List<Lease> leases, Duration atLeast) {
    for (Lease lease : leases) {
      Duration due = LeaseBudget.renewalInterval(lease.ttl()).minus(lease.age());
      Duration delay = due.compareTo(atLeast) > 0 ? due : atLeast;
      waiting.put(lease, scheduler.later(delay, () -> renewWith(lease)));
    }
  }

  private void renewWith(Lease due) {
    List<Lease> leases = takeWith(due).stream().filter(Lease::prepareRenewal).toList();
    for (int from = 0; from < leases.size(); from += KvLimits.MAX_RENEWALS) {
      renew(leases.subList(from, Math.min(leases.size(), from + KvLimits.MAX_RENEWALS)));
    }
  }

  private synchronized List<Lease> takeWith(Lease due) {
    List<Lease> taken = new ArrayList<>();
    if (waiting.containsKey(due)) {
      waiting.forEach(
          (lease, timer) -> {
            if (lease.equals(due) || isHalfDue(lease)) {
              timer.cancel(false);
              taken.add(lease);
            }
          });
      taken.forEach(waiting::remove);
    }
    return taken;
  }

  private static boolean isHalfDue(Lease lease) {
    return lease.age().multipliedBy(2).compareTo(LeaseBudget.renewalInterval(lease.ttl())) >= 0;
  }

  private void renew(List<Lease> leases) {
    long sentAt = scheduler.nanoTime();
    long left = leases.stream().map(Lease::left).min(Comparator.naturalOrder()).orElseThrow();
    operations.execute(
        new Operation.Write(new Command.RenewLeases(leases.stream().map(Lease::id).toList())),
        Duration.ofNanos(Math.max(PAUSE.toNanos(), left)),
        outcome -> onOutcome(leases, sentAt, outcome));
  }

  private void onOutcome(List<Lease> leases, long sentAt, Outcome outcome) {
    if (outcome instanceof Outcome.Written written
        && written.result() instanceof Result.LeasesRenewed renewed) {
      retries.succeeded();
      List<Lease> alive = new ArrayList<>();
      for (int i = 0; i < leases.size(); i++) {
        Lease lease = leases.get(i);
        if (renewed.ttlsMillis().get(i) == 0) {
          lease.ended();
        } else {
          lease.renewed(sentAt);
          alive.add(lease);
        }
      }
      schedule(alive, Duration.ZERO);
    } else if (operations.isStopped()) {
      leases.forEach(lease -> lease.lose(Loss.CLIENT_CLOSED));
    } else if (leases.size() > 1
        && outcome instanceof Outcome.Refused refused
        && refused.reason() == Reason.PERMISSION_DENIED) {
      // The store refuses the whole batch if the user may not write the keys of one lease.
      leases.forEach(lease -> renew(List.of(lease)));
    } else {
      retries.failed(outcome);
      schedule(leases, PAUSE);
    }
  }
}
