package synod.simulation.client;

import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import synod.model.KeyRange;
import synod.model.internal.Command;
import synod.model.internal.Command.Condition;
import synod.model.internal.FeatureLevel;
import synod.model.internal.Query;
import synod.model.internal.Transaction;
import synod.model.internal.Transaction.Comparison;
import synod.model.internal.Transaction.Step;
import synod.model.request.Operation;
import synod.simulation.base.Payloads;

/**
 * Generates client requests on a few keys: plain and conditional writes, transactions, all kinds of
 * reads, and some {@link MultiStepCommands}.
 */
public final class Workload {
  private final SplittableRandom random;
  private final int keys;
  private final boolean raisesVersion;
  private int left;
  private int values;

  /**
   * The highest revision that any client has seen. Conditions use this revision so that some of
   * them succeed.
   */
  private long lastSeen;

  /**
   * @param raisesVersion whether to raise the cluster version occasionally
   */
  public Workload(SplittableRandom random, int keys, int operations, boolean raisesVersion) {
    this.random = random;
    this.keys = keys;
    this.left = operations;
    this.raisesVersion = raisesVersion;
  }

  public boolean isUsedUp() {
    return left <= 0;
  }

  /** Stops issuing operations. */
  public void stop() {
    left = 0;
  }

  /** Returns a client's next operation, or empty if no operations remain. */
  public Optional<Operation> next(Client client) {
    if (left-- <= 0) {
      return Optional.empty();
    }
    lastSeen = Math.max(lastSeen, client.highestRevision());
    byte[] key = key(random.nextInt(keys));
    int choice = random.nextInt(100);
    if (choice < 45) {
      return Optional.of(put(key, client, choice < 35 ? Condition.NONE : condition()));
    } else if (choice < 57) {
      Condition condition = choice < 54 ? Condition.NONE : condition();
      return write(new Command.Delete(key, condition, random.nextBoolean()));
    } else if (choice < 65) {
      return write(MultiStepCommands.next(random, lastSeen));
    } else if (choice < 88) {
      return Optional.of(new Operation.LinearizableRead(new Query.Get(key)));
    } else if (choice < 95) {
      return write(transaction(client));
    } else if (choice == 99 && raisesVersion) {
      return write(new Command.RaiseVersion(FeatureLevel.LATEST, 0));
    }
    long atLeast = random.nextBoolean() ? client.highestRevision() : 0;
    return Optional.of(new Operation.StaleRead(new Query.Get(key), atLeast));
  }

  /** Returns a put operation that writes a unique value. */
  Operation put(byte[] key, Client client, Condition condition) {
    return new Operation.Write(
        new Command.Put(key, value(client), condition, random.nextInt(4) == 0));
  }

  /**
   * Returns a transaction that puts one key and puts or deletes another. Some transactions require
   * the first key to be absent or to have a given revision.
   */
  private Command transaction(Client client) {
    int first = random.nextInt(keys);
    byte[] one = key(first);
    byte[] other = key((first + 1 + random.nextInt(Math.max(1, keys - 1))) % Math.max(2, keys));
    Comparison comparison =
        new Comparison(
            KeyRange.of(one),
            Transaction.CompareTarget.MOD_REVISION,
            Transaction.Relation.EQUAL,
            random.nextBoolean() ? 0 : Math.max(1, lastSeen - random.nextInt(3)),
            new byte[0]);
    Step with =
        random.nextInt(3) == 0
            ? new Transaction.Delete(KeyRange.of(other), false)
            : new Transaction.Put(other, value(client), 0, false);
    return new Command.Transact(
        new Transaction(
            random.nextBoolean() ? List.of() : List.of(comparison),
            List.of(new Transaction.Put(one, value(client), 0, false), with),
            List.of()));
  }

  /** Returns a value that no other operation writes. */
  private byte[] value(Client client) {
    return Payloads.bytes(client.name() + "." + ++values);
  }

  public static byte[] key(int number) {
    return Payloads.bytes("k" + number);
  }

  private static Optional<Operation> write(Command command) {
    return Optional.of(new Operation.Write(command));
  }

  private Condition condition() {
    int choice = random.nextInt(4);
    if (choice == 0) {
      return Condition.ABSENT;
    } else if (choice == 1) {
      return Condition.PRESENT;
    }
    return new Condition.ModRevision(Math.max(1, lastSeen - random.nextInt(3)));
  }
}
