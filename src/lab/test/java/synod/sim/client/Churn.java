package synod.sim.client;

import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import synod.model.Command;
import synod.model.KeyRange;
import synod.model.KvLimits;
import synod.model.Transaction;

/**
 * Commands whose effects are staged in steps: compactions, range deletes and the ends of leases.
 * They have keys of their own, which the clients' history does not record, so they are checked by
 * comparing the replicas.
 */
final class Churn {
  private static final String PREFIX = "churn/";
  private static final long LEASE = 1;

  private Churn() {}

  static Command next(SplittableRandom random, long revision) {
    return switch (random.nextInt(8)) {
      case 0, 1 -> new Command.Compact(Math.max(1, revision - random.nextInt(3)));
      case 2 -> new Command.GrantLease(LEASE, KvLimits.MIN_TTL_MILLIS, "");
      case 3 -> new Command.RevokeLease(LEASE);
      case 4 -> transact(List.of(new Transaction.Delete(KeyRange.withPrefix(key("")), true)));
      default -> {
        long lease = random.nextBoolean() ? LEASE : 0;
        yield transact(
            IntStream.rangeClosed(random.nextInt(4), 4)
                .<Transaction.Step>mapToObj(
                    number -> new Transaction.Put(key("" + number), new byte[number], lease, false))
                .toList());
      }
    };
  }

  /** Whether a transaction is one of these commands. */
  static boolean owns(Command.Transact command) {
    Transaction.Step first = command.transaction().success().get(0);
    byte[] key =
        first instanceof Transaction.Put put
            ? put.key()
            : ((Transaction.Delete) first).range().key();
    return Payloads.text(key).startsWith(PREFIX);
  }

  private static Command transact(List<Transaction.Step> steps) {
    return new Command.Transact(new Transaction(List.of(), steps, List.of()));
  }

  private static byte[] key(String name) {
    return Payloads.bytes(PREFIX + name);
  }
}
