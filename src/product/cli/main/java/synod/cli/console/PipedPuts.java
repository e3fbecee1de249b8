package synod.cli.console;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import picocli.CommandLine.ExitCode;
import synod.cli.io.CancellableWaits;
import synod.cli.io.ExitCodes;
import synod.cli.io.Streams;
import synod.cli.io.Text;
import synod.cli.kv.WriteCommand;
import synod.client.RangeQuery;
import synod.client.SynodClient;
import synod.client.Txn;
import synod.client.TxnResult;
import synod.client.access.InternalClient;
import synod.client.exception.RefusedException;
import synod.client.exception.UnknownOutcomeException;
import synod.model.KeyRange;
import synod.model.internal.RequestLimits;

/**
 * Batches consecutive {@code put} lines from a pipe into one transaction, which saves a round trip
 * per line. Other clients never see the effect of a line without the effects of all earlier lines.
 */
final class PipedPuts {
  /**
   * Minimum batch size. If there are fewer consecutive puts, each put is executed separately and
   * gets its own revision.
   */
  static final int MIN = 16;

  /** Maximum batch size. Each put needs two steps: writing the key and reading its version. */
  static final int MAX = RequestLimits.DEFAULT_OPERATIONS / 2;

  private static final int MAX_CHARACTERS = RequestLimits.DEFAULT_BYTES / 8;

  /** A statement, and the line of the input on which it begins. */
  record Numbered(long line, Statement statement) {
    private String key() {
      return statement.words().get(1);
    }

    private String value() {
      return statement.words().get(2);
    }

    private int size() {
      return key().length() + value().length();
    }
  }

  private final Supplier<SynodClient> client;
  private final Streams streams;
  private final BiConsumer<Long, String> complain;
  private final ToIntFunction<Numbered> runner;
  private final List<Numbered> lines = new ArrayList<>();
  private final Set<String> keys = new HashSet<>();
  private int characters;

  /**
   * @param client supplies the client for each batch, or throws a {@link RefusedException}
   * @param complain receives a line's number and its error
   * @param runner runs one line and returns its exit code
   */
  PipedPuts(
      Supplier<SynodClient> client,
      Streams streams,
      BiConsumer<Long, String> complain,
      ToIntFunction<Numbered> runner) {
    this.client = client;
    this.streams = streams;
    this.complain = complain;
    this.runner = runner;
  }

  /** Whether a line is a put without options. */
  static boolean isPlain(Statement statement) {
    return statement.words().size() == 3
        && statement.words().get(0).equals("put")
        && IntStream.of(1, 2).noneMatch(statement::mayBeOption);
  }

  /** Whether a plain put can join the pending batch. */
  boolean hasRoomFor(Numbered put) {
    return lines.size() < MAX
        && characters + put.size() <= MAX_CHARACTERS
        && !keys.contains(put.key());
  }

  void add(Numbered put) {
    lines.add(put);
    keys.add(put.key());
    characters += put.size();
  }

  /**
   * Executes the pending puts.
   *
   * @return the exit code of the first put that failed
   */
  int run() {
    List<Numbered> puts = List.copyOf(lines);
    lines.clear();
    keys.clear();
    characters = 0;
    if (puts.size() < MIN) {
      return oneByOne(puts);
    }
    try {
      Txn all = client.get().transaction();
      for (Numbered put : puts) {
        KeyRange key = KeyRange.of(Text.utf8(put.key()));
        all.put(put.key(), put.value()).get(RangeQuery.of(key).keysOnly());
      }
      TxnResult done = CancellableWaits.result(all.commit());
      for (int i = 0; i < puts.size(); i++) {
        long version = done.steps().get(2 * i + 1).entry().orElseThrow().version();
        streams.line(WriteCommand.text(done.revision(), version, InternalClient.slot(done)));
      }
      return ExitCode.OK;
    } catch (RefusedException e) {
      // Nothing was applied, possibly because of one bad line. Retry the lines separately.
      return oneByOne(puts);
    } catch (UnknownOutcomeException e) {
      puts.forEach(put -> complain.accept(put.line(), "synod: outcome unknown: " + e.getMessage()));
      return ExitCodes.UNKNOWN_OUTCOME;
    }
  }

  private int oneByOne(List<Numbered> puts) {
    int exitCode = ExitCode.OK;
    for (Numbered put : puts) {
      int result = runner.applyAsInt(put);
      exitCode = exitCode == ExitCode.OK ? result : exitCode;
    }
    return exitCode;
  }
}
