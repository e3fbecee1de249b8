package synod.cli.differential;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.function.LongSupplier;
import synod.etcd.messages.RangeRequest;

/**
 * Generates random requests from the protobuf descriptors, so that every field is covered. Values
 * are drawn from small sets, so that requests interact, and include each field's boundary values.
 * Inputs that would make the stores diverge because of a documented difference are covered by
 * {@link Examples} instead.
 */
final class RandomRequests {
  /**
   * The keys used in requests. Together with one lock key, the store holds at most 12 keys, because
   * etcd's sort is stable only for up to 12 elements.
   */
  private static final String[] KEYS = {
    "a", "a/1", "a/2", "b", "b\0", "c", "\0", "\377", "\377\377"
  };

  /** A lease TTL that is longer than any test run, so that no lease expires. */
  static final long TTL = 1_000_000;

  private final Random random;
  private final LongSupplier revision;
  private final LongSupplier compacted;

  /**
   * Maps each key to a fixed range end, which is used whenever a role is granted a permission on
   * that key.
   */
  private final Map<String, String> grantedEnds = new HashMap<>();

  RandomRequests(Random random, LongSupplier revision, LongSupplier compacted) {
    this.random = random;
    this.revision = revision;
    this.compacted = compacted;
  }

  Message next(Rpc rpc) {
    while (true) {
      Message request = next(rpc.method.getInputType());
      if (isComparable(rpc, Rpc.json(request))) {
        return request;
      }
    }
  }

  private boolean isComparable(Rpc rpc, JsonNode request) {
    return switch (rpc) {
      // Require an ID, or each server would choose a different ID. Require a TTL, or the lease
      // would expire.
      case GRANT -> request.has("ID") && request.has("TTL");
      case PROCLAIM, RESIGN -> !request.has("leader") || request.get("leader").has("lease");
      case ROLE_GRANT -> { // Known difference "permission-order".
        String end = request.at("/perm/range_end").asText();
        yield grantedEnds.computeIfAbsent(request.at("/perm/key").asText(), key -> end).equals(end);
      }
      default -> true;
    };
  }

  Message next(Descriptor type) {
    return message(type, 0);
  }

  private Message message(Descriptor type, int depth) {
    DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
    for (FieldDescriptor field : type.getFields()) {
      if (field.isRepeated()) {
        for (int left = count(depth); left > 0; left--) {
          message.addRepeatedField(field, value(field, depth));
        }
      } else if (field.getContainingOneof() == null && random.nextInt(100) < percentSet(field)) {
        message.setField(field, value(field, depth));
      }
    }
    for (var oneof : type.getOneofs()) {
      if (!oneIn(100)) {
        FieldDescriptor field = oneof.getField(random.nextInt(oneof.getFieldCount()));
        message.setField(field, value(field, depth));
      }
    }
    if (oneIn(50)) {
      UnknownFieldSet.Field unknown = UnknownFieldSet.Field.newBuilder().addVarint(-1).build();
      message.setUnknownFields(UnknownFieldSet.newBuilder().addField(999, unknown).build());
    }
    return type.getName().equals("RangeRequest") ? comparable(message, depth) : message.build();
  }

  /** Adjusts a range request so that it triggers none of the documented differences from etcd. */
  private Message comparable(DynamicMessage.Builder fields, int depth) {
    RangeRequest.Builder range = RangeRequest.newBuilder().mergeFrom(fields.build());
    if (range.getSortOrderValue() == 0 && range.getSortTargetValue() != 0 && range.getLimit() > 0) {
      range.setSortOrder(RangeRequest.SortOrder.ASCEND); // Known difference "sort-without-order".
    }
    if (depth > 0 && range.getRevision() < 0) {
      range.clearRevision(); // Known difference "negative-revision".
    }
    return range.build();
  }

  private int count(int depth) {
    if (depth == 0 && oneIn(100)) {
      return pick(127, 128, 129);
    }
    return depth == 0 ? random.nextInt(4) : depth < 5 ? random.nextInt(3) : 0;
  }

  /**
   * Returns the probability, in percent, that a field is set. Fields that cause errors are rarely
   * set, so that most requests succeed.
   */
  private static int percentSet(FieldDescriptor field) {
    return switch (field.getName()) {
      case "key", "name", "role", "user", "ID", "TTL", "perm", "leader", "options" -> 99;
      case "value", "password", "result", "target", "start_revision" -> 75;
      case "range_end", "prev_kv", "keys", "sort_order", "sort_target", "permType" -> 50;
      case "limit", "lease", "watch_id", "rev" -> 30;
      case "revision" -> field.getContainingType().getName().equals("RangeRequest") ? 20 : 99;
      case "hashedPassword" -> 0;
      default -> 8;
    };
  }

  private Object value(FieldDescriptor field, int depth) {
    return switch (field.getJavaType()) {
      case MESSAGE -> message(field.getMessageType(), depth + 1);
      case BOOLEAN -> true;
      case ENUM -> constant(field.getEnumType());
      case LONG -> number(field.getName());
      case STRING -> oneIn(20) ? pick("", "\0", "ä/ €") : pick("ann", "bob", "root");
      case BYTE_STRING -> ByteString.copyFrom(bytes(field.getName()), ISO_8859_1);
      default -> throw new IllegalArgumentException("no values are defined for " + field);
    };
  }

  private Object constant(EnumDescriptor type) {
    return oneIn(80)
        ? type.findValueByNumberCreatingIfUnknown(pick(-1, 77, Integer.MAX_VALUE))
        : type.getValues().get(random.nextInt(type.getValues().size()));
  }

  private long number(String field) {
    if (field.equals("TTL")) {
      return oneIn(5) ? pick(9_000_000_000L, 9_000_000_001L, Long.MAX_VALUE) : TTL;
    }
    if (oneIn(12)) {
      return pick(0L, 1L, -1L, 1L << 31, 1L << 32, Long.MAX_VALUE, Long.MIN_VALUE);
    }
    return switch (field) {
      case "ID", "lease", "limit", "version", "watch_id" -> 1 + random.nextInt(4);
      default ->
          oneIn(6)
              ? compacted.getAsLong() + random.nextInt(4) - 2
              : revision.getAsLong() + 2 - random.nextInt(pick(5, 20));
    };
  }

  private String bytes(String field) {
    return switch (field) {
      case "name" -> "lock";
      case "range_end" -> oneIn(2) ? pick("\0", "\0", "a0", "d") : pick(KEYS);
      case "value" ->
          oneIn(15)
              ? "v".repeat(oneIn(8) ? 200_000 : 9_000)
              : pick("", "x", "y", "xy", "\0", "\377");
      default -> oneIn(60) ? "k".repeat(4_096) : pick(KEYS);
    };
  }

  boolean oneIn(int chances) {
    return random.nextInt(chances) == 0;
  }

  @SafeVarargs
  final <T> T pick(T... values) {
    return values[random.nextInt(values.length)];
  }
}
