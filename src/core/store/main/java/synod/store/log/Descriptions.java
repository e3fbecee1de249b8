package synod.store.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import synod.model.KeyRange;
import synod.model.bytes.CodecException;
import synod.model.internal.Command;
import synod.model.internal.Query;
import synod.model.internal.Result;
import synod.model.internal.Transaction;
import synod.model.request.Operation;
import synod.model.request.Outcome;

/**
 * Turns log entries, requests and outcomes into words, such as "PUT capital/peru". The text is one
 * short line, whatever a client has sent. It shows keys, but never values or credentials.
 */
public final class Descriptions {
  /** The key of the put with which a launcher checks that the cluster accepts puts. */
  public static final String CHECK_KEY = "synod/check-puts";

  /** The condition of that put, which never holds. */
  public static final Command.Condition.ModRevision CHECK_CONDITION =
      new Command.Condition.ModRevision(Long.MAX_VALUE);

  private static final int MAX_KEY_BYTES = 64;
  private static final int MAX_LISTED = 3;
  private static final Pattern PLAIN = Pattern.compile("[\\p{L}\\p{N}/_.:@=+-]+");

  private Descriptions() {}

  /** Describes an entry, which {@link EntryCodec} has encoded. */
  public static String entry(byte[] entry) {
    return EntryCodec.isNoOp(entry)
        ? "a no-op (an empty command)"
        : writes(entry).orElse("an internal command");
  }

  /**
   * Describes the commands of an entry that are not {@linkplain #isInternal(Command) internal}, if
   * there are any.
   */
  public static Optional<String> writes(byte[] entry) {
    try {
      List<Command> writes =
          EntryCodec.commands(entry).stream().filter(command -> !isInternal(command)).toList();
      return writes.isEmpty() ? Optional.empty() : Optional.of(list(writes, Descriptions::of));
    } catch (CodecException e) {
      // An acceptor votes for entries of a later release too, and a log line must not stop it.
      return Optional.of("an unreadable entry");
    }
  }

  /**
   * Whether nodes or client libraries send such a command by themselves, even while they are idle,
   * or a launcher sends it to check a start.
   */
  public static boolean isInternal(Command sent) {
    return switch (sent.unwrap().kind().effect()) {
      case ADDS, REMOVES ->
          sent.unwrap() instanceof Command.Put put
              && put.condition().equals(CHECK_CONDITION)
              && Arrays.equals(put.key(), CHECK_KEY.getBytes(UTF_8));
      case RENEWS, COMPACTS, SESSION, USERS, MAINTENANCE -> true;
    };
  }

  public static String of(Command sent) {
    Command command = sent.unwrap();
    if (command instanceof Command.KeyWrite write) {
      return kind(write) + " " + key(write.key());
    } else if (command instanceof Command.Transact transact) {
      return transaction(transact.transaction());
    }
    return kind(command);
  }

  /** Describes a request, and includes the size of a value. */
  public static String of(Operation operation) {
    if (operation instanceof Operation.Write write) {
      return write.command() instanceof Command.KeyWrite change && change.addsData()
          ? withSize(of(change), change.value().length)
          : of(write.command());
    }
    Query query = ((Operation.Read) operation).query();
    if (query instanceof Query.Get get) {
      return "GET " + key(get.key());
    } else if (query instanceof Query.Range range) {
      return "GET " + keys(range.selection().range());
    }
    return query instanceof Query.ListChanges changes
        ? "WATCH " + keys(changes.keys())
        : kind(query);
  }

  /** Describes an answer, such as "ok for slot 42". */
  public static String of(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Written written ->
          failure(written.result()).orElse("ok") + " for slot " + written.slot();
      case Outcome.Answered answered -> "the state at slot " + answered.appliedSlot();
      case Outcome.Refused refused ->
          "a refusal (" + refused.reason().name().toLowerCase(Locale.ROOT) + ")";
      case Outcome.Unknown _, Outcome.Partial _ -> "an unknown outcome";
    };
  }

  /** Says why a write did not do what it asked for, such as "condition failed". */
  public static Optional<String> failure(Result result) {
    if (result instanceof Result.Transacted transacted) {
      return transacted.succeeded().get(0) ? Optional.empty() : Optional.of("condition failed");
    }
    boolean isOk =
        result instanceof Result.Applied
            || result instanceof Result.LeaseGranted
            || result instanceof Result.LeaseRevoked
            || result instanceof Result.Done;
    return isOk ? Optional.empty() : Optional.of(kind(result).toLowerCase(Locale.ROOT));
  }

  public static String put(byte[] key, long valueBytes) {
    return withSize("PUT " + key(key), valueBytes);
  }

  private static String withSize(String write, long valueBytes) {
    return write + " (" + valueBytes + " B)";
  }

  /** etcd's API turns even a plain write into a transaction. */
  private static String transaction(Transaction transaction) {
    List<Transaction.Step> steps = transaction.success();
    return transaction.size() == 1 && steps.size() == 1
        ? step(steps.get(0))
        : transaction(steps, transaction.failure(), Descriptions::step);
  }

  /** Describes a transaction of any API by the steps of its two branches. */
  public static <T> String transaction(List<T> success, List<T> failure, Function<T, String> step) {
    return "TXN ["
        + list(success, step)
        + (failure.isEmpty() ? "]" : "] else [" + list(failure, step) + "]");
  }

  private static String step(Transaction.Step step) {
    return switch (step) {
      case Transaction.Put put -> "PUT " + key(put.key());
      case Transaction.Delete delete -> "DELETE " + keys(delete.range());
      case Transaction.Read read -> "GET " + keys(read.selection().range());
      case Transaction.NestedTransaction _ -> "TXN";
    };
  }

  /** Lists the first few items, and counts the rest. */
  public static <T> String list(List<T> items, Function<T, String> describe) {
    return items.stream().limit(MAX_LISTED).map(describe).collect(Collectors.joining(", "))
        + (items.size() > MAX_LISTED ? " and " + (items.size() - MAX_LISTED) + " more" : "");
  }

  /** Names a message by its class: both LeaseGrant and LeaseGrantRequest become "LEASE GRANT". */
  public static String kind(Object message) {
    return message
        .getClass()
        .getSimpleName()
        .replaceFirst("Request$", "")
        .replaceAll("(?<=[a-z])(?=[A-Z])", " ")
        .toUpperCase(Locale.ROOT);
  }

  public static String keys(KeyRange range) {
    if (range.isOneKey()) {
      return key(range.key());
    } else if (range.equals(KeyRange.ALL)) {
      return "all keys";
    } else if (range.equals(KeyRange.withPrefix(range.key()))) {
      return "prefix " + key(range.key());
    }
    return "keys from " + key(range.key()) + (range.isOpen() ? "" : " to " + key(range.end()));
  }

  /**
   * Returns a key as it is if it is one plain word, and otherwise in quotes, escaped and shortened.
   */
  public static String key(byte[] key) {
    int shown = Math.min(key.length, MAX_KEY_BYTES);
    String text = new String(key, 0, shown, UTF_8);
    if (shown == key.length && PLAIN.matcher(text).matches()) {
      return text;
    }
    StringBuilder quoted = new StringBuilder("\"");
    for (int i = 0; i < shown; i++) {
      boolean isPrintable = key[i] >= ' ' && key[i] <= '~' && key[i] != '"' && key[i] != '\\';
      quoted.append(
          isPrintable ? String.valueOf((char) key[i]) : "\\x" + HexFormat.of().toHexDigits(key[i]));
    }
    return quoted + (shown < key.length ? "\"... (a key of " + key.length + " B)" : "\"");
  }
}
