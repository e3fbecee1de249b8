package synod.http.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import synod.http.io.Problem;
import synod.model.KeyRange;
import synod.model.Selection;
import synod.model.Transaction;
import synod.model.Transaction.CompareTarget;
import synod.model.Transaction.Relation;

/**
 * A transaction in JSON. Keys and values are given as text, or as base64 in the field whose name
 * ends in 64. An omitted list is empty.
 */
public record TransactionJson(
    @JsonProperty("if") List<Comparison> comparisons,
    @JsonProperty("then") List<Step> success,
    @JsonProperty("else") List<Step> failure) {
  /** The value to compare a key's lease with in order to match keys that have no lease. */
  private static final String NO_LEASE = "";

  private static final Map<String, Relation> RELATIONS =
      Map.of(
          "=", Relation.EQUAL,
          "!=", Relation.NOT_EQUAL,
          "<", Relation.LESS,
          ">", Relation.GREATER);

  /**
   * Compares one attribute of a key.
   *
   * @param is the operator; {@code =} by default
   */
  record Comparison(
      String key,
      byte[] key64,
      String is,
      Long version,
      Long createRevision,
      Long modRevision,
      String lease,
      String value,
      byte[] value64) {
    private Transaction.Comparison read() {
      byte[] wanted = bytes(value, value64);
      long given =
          Stream.of(version, createRevision, modRevision, lease, wanted)
              .filter(Objects::nonNull)
              .count();
      if (given != 1) {
        throw Problem.invalid(
            "a comparison needs one of version, createRevision, modRevision, lease and value");
      }
      Relation relation = is == null ? Relation.EQUAL : RELATIONS.get(is);
      if (relation == null) {
        throw Problem.invalid("a comparison's field is must be =, !=, < or >, not " + is);
      }
      KeyRange range = KeyRange.of(one("a comparison", "key", key, key64));
      if (wanted != null) {
        return new Transaction.Comparison(range, CompareTarget.VALUE, relation, 0, wanted);
      }
      if (lease != null) {
        long id = lease.equals(NO_LEASE) ? 0 : LeaseId.parse("a comparison's field lease", lease);
        return new Transaction.Comparison(range, CompareTarget.LEASE, relation, id, new byte[0]);
      }
      CompareTarget target =
          version != null
              ? CompareTarget.VERSION
              : createRevision != null ? CompareTarget.CREATE_REVISION : CompareTarget.MOD_REVISION;
      long number =
          version != null ? version : createRevision != null ? createRevision : modRevision;
      return new Transaction.Comparison(range, target, relation, number, new byte[0]);
    }
  }

  /**
   * @param op {@code put}, {@code delete} or {@code get}
   * @param prefix used instead of the key to delete or get all keys with this prefix
   * @param lease the lease to which a put attaches the key; none by default
   * @param prev whether to return the previous entries
   */
  record Step(
      String op,
      String key,
      byte[] key64,
      String prefix,
      byte[] prefix64,
      String value,
      byte[] value64,
      String lease,
      boolean prev) {
    private Transaction.Step read() {
      if (op == null) {
        throw Problem.invalid("a step needs the field op: put, delete or get");
      }
      return switch (op) {
        case "put" -> {
          if (prefix != null || prefix64 != null) {
            throw Problem.invalid("a put has a key and no prefix");
          }
          yield new Transaction.Put(
              one("a put", "key", key, key64),
              one("a put", "value", value, value64),
              lease == null ? 0 : LeaseId.parse("a put's field lease", lease),
              prev);
        }
        case "delete" -> new Transaction.Delete(range(), prev);
        case "get" -> {
          if (prev) {
            throw Problem.invalid("a get has no field prev");
          }
          yield new Transaction.Read(Selection.all(range()), 0);
        }
        default -> throw Problem.invalid("a step's field op must be put, delete or get, not " + op);
      };
    }

    private KeyRange range() {
      if (value != null || value64 != null || lease != null) {
        throw Problem.invalid("only a put has a value or a lease");
      }
      byte[] begin = bytes(prefix, prefix64);
      if (begin == null) {
        return KeyRange.of(one("a " + op, "key", key, key64));
      }
      if (key != null || key64 != null) {
        throw Problem.invalid("a " + op + " has a key or a prefix, not both");
      }
      return KeyRange.withPrefix(begin);
    }
  }

  /**
   * @throws Problem that says which field is missing or wrong
   */
  public Transaction read() {
    return new Transaction(
        orEmpty(comparisons).stream().map(Comparison::read).toList(), read(success), read(failure));
  }

  private static List<Transaction.Step> read(List<Step> steps) {
    return orEmpty(steps).stream().map(Step::read).toList();
  }

  private static <T> List<T> orEmpty(List<T> list) {
    if (list != null && list.contains(null)) {
      throw Problem.invalid("a list of the transaction contains null");
    }
    return list == null ? List.of() : list;
  }

  private static byte[] one(String what, String name, String text, byte[] base64) {
    byte[] bytes = bytes(text, base64);
    if (bytes == null) {
      throw Problem.invalid(what + " needs the field " + name + " or " + name + "64");
    }
    return bytes;
  }

  private static byte[] bytes(String text, byte[] base64) {
    if (text != null && base64 != null) {
      throw Problem.invalid("a key or value is given twice, as text and in base64");
    }
    return text == null ? base64 : text.getBytes(UTF_8);
  }
}
