package synod.simulation.base;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import synod.checker.history.Bytes;
import synod.checker.history.Invocation;
import synod.model.internal.Command;
import synod.model.internal.Transaction;

/** Helpers for the keys, values and commands of simulated clients. */
public final class Payloads {
  private Payloads() {}

  public static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  public static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.UTF_8);
  }

  /** Whether two commands are equivalent. Values are unique, so two different puts never match. */
  public static boolean same(Command a, Command b) {
    if (a instanceof Command.Put one && b instanceof Command.Put other) {
      return Arrays.equals(one.key(), other.key()) && Arrays.equals(one.value(), other.value());
    }
    if (a instanceof Command.Delete one && b instanceof Command.Delete other) {
      return Arrays.equals(one.key(), other.key());
    }
    return a instanceof Command.Transact && a.equals(b);
  }

  public static String describe(Command command) {
    if (command instanceof Command.Put put) {
      return "put " + text(put.key()) + " = " + text(put.value());
    }
    if (command instanceof Command.Delete delete) {
      return "delete " + text(delete.key());
    }
    if (command instanceof Command.ChangeMembers change) {
      return "Configure[from=%d, members=%d B]"
          .formatted(change.expectedEpoch(), change.members().length);
    }
    return command instanceof Command.Transact
        ? operations(command).stream()
            .map(operation -> operation.key() + ": " + operation)
            .collect(Collectors.joining(", ", "together ", ""))
        : String.valueOf(command);
  }

  /** Converts a write to the checker's form: one operation per key. */
  public static List<Invocation> operations(Command command) {
    if (command instanceof Command.Put put) {
      return List.of(
          new Invocation.Put(
              Bytes.of(put.key()), Bytes.of(put.value()), condition(put.condition())));
    }
    if (command instanceof Command.Delete delete) {
      return List.of(new Invocation.Delete(Bytes.of(delete.key()), condition(delete.condition())));
    }
    Transaction transaction = ((Command.Transact) command).transaction();
    List<Invocation> operations = new ArrayList<>();
    for (Transaction.Step step : transaction.success()) {
      Invocation.Condition condition =
          operations.isEmpty() ? condition(transaction) : Invocation.Condition.NONE;
      operations.add(
          step instanceof Transaction.Put put
              ? new Invocation.Put(Bytes.of(put.key()), Bytes.of(put.value()), condition)
              : new Invocation.Delete(
                  Bytes.of(((Transaction.Delete) step).range().key()), condition));
    }
    return operations;
  }

  /** The condition on a transaction's first key. */
  private static Invocation.Condition condition(Transaction transaction) {
    if (transaction.comparisons().isEmpty()) {
      return Invocation.Condition.NONE;
    }
    long revision = transaction.comparisons().get(0).number();
    return revision == 0 ? Invocation.Condition.ABSENT : Invocation.Condition.modRevision(revision);
  }

  private static Invocation.Condition condition(Command.Condition condition) {
    if (condition instanceof Command.Condition.ModRevision expected) {
      return Invocation.Condition.modRevision(expected.revision());
    } else if (condition instanceof Command.Condition.Absent) {
      return Invocation.Condition.ABSENT;
    }
    return condition instanceof Command.Condition.Present
        ? Invocation.Condition.PRESENT
        : Invocation.Condition.NONE;
  }
}
