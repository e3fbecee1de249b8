package synod.cli.transfer;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToIntFunction;
import synod.cli.io.CancellableWaits;
import synod.cli.transfer.format.BadInputException;
import synod.cli.transfer.format.Row;
import synod.client.SynodClient;
import synod.client.WriteOptions;
import synod.client.exception.RefusedException;
import synod.model.Reason;
import synod.model.internal.Command;
import synod.model.internal.RequestLimits;

/**
 * Finds out before the first write whether the cluster accepts the largest rows. Its limits depend
 * on its settings and heaps, so it is asked: a put whose condition cannot hold passes all checks of
 * a node, and changes nothing.
 */
final class SizeCheck {
  private static final List<ToIntFunction<Row>> LIMITED =
      List.of(
          row -> row.key().length,
          row -> row.value().length,
          row -> row.key().length + row.value().length);

  /** The first of the largest rows by each measure. */
  private final Map<ToIntFunction<Row>, Row> largest = new HashMap<>();

  void add(Row row) {
    for (ToIntFunction<Row> size : LIMITED) {
      Row known = largest.get(size);
      if (known == null || size.applyAsInt(row) > size.applyAsInt(known)) {
        largest.put(size, row);
      }
    }
  }

  private List<Row> rows() {
    return largest.values().stream()
        .distinct()
        .sorted(Comparator.comparingLong(Row::line))
        .toList();
  }

  /** Returns the error that a cluster with the default limits would cause. */
  Optional<BadInputException> byDefault() {
    return rows().stream()
        .flatMap(
            row ->
                RequestLimits.DEFAULT
                    .checkSize(
                        new Command.Put(row.key(), row.value(), Command.Condition.NONE, false))
                    .stream()
                    .map(problem -> new BadInputException(row.line(), problem)))
        .findFirst();
  }

  /**
   * @throws BadInputException if the cluster refuses a row
   */
  void ask(SynodClient client, Duration timeout) {
    WriteOptions never = WriteOptions.DEFAULT.ifRevision(Long.MAX_VALUE).withTimeout(timeout);
    for (Row row : rows()) {
      try {
        CancellableWaits.result(client.put(row.key(), row.value(), never));
      } catch (RefusedException e) {
        if (e.reason() == Reason.INVALID) {
          throw new BadInputException(row.line(), String.valueOf(e.getMessage()));
        }
        throw e;
      }
    }
  }
}
