package synod.cli.kv;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import synod.cli.io.JsonOutput;
import synod.cli.io.UsageException;

/**
 * Parses the arguments of {@code txn} into a JSON transaction: {@code [if CONDITION...] then
 * STEP... [else STEP...]}. Every condition and step starts with a keyword that has a fixed number
 * of arguments, so keys never clash with keywords.
 */
final class TxnWords {
  /** The JSON field that each condition keyword compares. */
  private static final Map<String, String> FIELDS =
      Map.of(
          "value", "value",
          "revision", "modRevision",
          "created", "createRevision",
          "version", "version");

  private final List<String> words;
  private int at;

  private TxnWords(List<String> words) {
    this.words = words;
  }

  /**
   * @throws UsageException describing the first syntax error
   */
  static ObjectNode transaction(List<String> words) {
    return new TxnWords(words).read();
  }

  private ObjectNode read() {
    ObjectNode transaction = JsonOutput.object();
    if (at("if")) {
      ArrayNode conditions = transaction.putArray("if");
      do {
        condition(conditions.addObject());
      } while (!isOver() && !isNext("then"));
    }
    if (!at("then")) {
      throw new UsageException("txn takes [if CONDITION...] then STEP... [else STEP...]");
    }
    steps(transaction.putArray("then"));
    if (at("else")) {
      steps(transaction.putArray("else"));
    }
    return transaction;
  }

  private void condition(ObjectNode condition) {
    String kind = next("a condition");
    String key = next("the key of " + kind);
    condition.put("key", key);
    if (kind.equals("exists") || kind.equals("absent")) {
      condition.put("is", kind.equals("exists") ? ">" : "=").put("version", 0);
      return;
    }
    String field = FIELDS.get(kind);
    if (field == null) {
      throw new UsageException(
          "a condition begins with exists, absent, value, revision, created or version, not "
              + kind);
    }
    String relation = next("=, !=, < or > after " + kind + " " + key);
    String wanted = next("the operand of " + kind + " " + key);
    condition.put("is", relation);
    if (kind.equals("value")) {
      condition.put(field, wanted);
    } else {
      condition.put(field, number(wanted));
    }
  }

  private static long number(String text) {
    try {
      return Long.parseLong(text);
    } catch (NumberFormatException e) {
      throw new UsageException("'" + text + "' is not a whole number");
    }
  }

  private void steps(ArrayNode steps) {
    while (!isOver() && !isNext("else")) {
      String kind = next("a step");
      ObjectNode step = steps.addObject();
      switch (kind) {
        case "put" ->
            step.put("op", kind).put("key", next("the key to put")).put("value", next("its value"));
        case "get", "delete" -> step.put("op", kind).put("key", next("the key to " + kind));
        case "list" -> step.put("op", "get").put("prefix", next("the prefix to list"));
        case "delete-all" -> step.put("op", "delete").put("prefix", next("the prefix to delete"));
        default ->
            throw new UsageException(
                "a step begins with put, get, delete, list or delete-all, not " + kind);
      }
    }
  }

  private boolean isOver() {
    return at == words.size();
  }

  private boolean isNext(String word) {
    return !isOver() && words.get(at).equals(word);
  }

  /** Consumes the next word if it equals {@code word}. */
  private boolean at(String word) {
    boolean isNext = isNext(word);
    at += isNext ? 1 : 0;
    return isNext;
  }

  private String next(String what) {
    if (isOver()) {
      throw new UsageException("the arguments end where " + what + " should follow");
    }
    return words.get(at++);
  }
}
