package synod.torture.etcd;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import io.etcd.jetcd.api.ResponseHeader;
import java.util.Arrays;

/**
 * A request with its response or error. A watch has one observation for each of its responses.
 *
 * @param client the caller; for a watch, a name that no other watch has
 * @param start a time before the request was sent, in nanoseconds
 * @param end a time after the response arrived, in nanoseconds
 * @param response {@link Empty} if the call failed
 * @param error the gRPC status code and its description; empty if the call succeeded
 */
record Observation(
    String client,
    String node,
    long start,
    long end,
    Message request,
    Message response,
    String error) {
  private static final int SHOWN_CHARACTERS = 360;

  boolean failed() {
    return !error.isEmpty();
  }

  /** The revision in the response's header; 0 if the call failed. */
  long revision() {
    return revision(response);
  }

  static long revision(Message response) {
    FieldDescriptor header = response.getDescriptorForType().findFieldByName("header");
    return header == null ? 0 : ((ResponseHeader) response.getField(header)).getRevision();
  }

  /**
   * Returns whether the error could result from an injected fault, in which case it is unknown
   * whether the request was applied.
   */
  boolean hasUnknownOutcome() {
    return switch (error.split(":")[0]) {
      case "UNAVAILABLE", "DEADLINE_EXCEEDED", "CANCELLED", "RESOURCE_EXHAUSTED" -> true;
      // gRPC's client reports some broken connections with these codes.
      case "INTERNAL", "UNKNOWN" -> !error.contains("etcdserver");
      default -> false;
    };
  }

  /** Formats a message on one line. Long messages are truncated with "...". */
  static String show(Message message) {
    return excerpt(text(message), 0);
  }

  /** Returns excerpts of two messages around their first difference. */
  static String difference(Message actual, Message expected) {
    String one = text(actual);
    String other = text(expected);
    int from =
        Math.max(0, Arrays.mismatch(one.toCharArray(), other.toCharArray()) - SHOWN_CHARACTERS / 3);
    return "has " + excerpt(one, from) + " instead of " + excerpt(other, from);
  }

  private static String text(Message message) {
    return message.toString().strip().replaceAll("\\s+", " ");
  }

  private static String excerpt(String text, int from) {
    int to = Math.min(text.length(), from + SHOWN_CHARACTERS);
    return (from > 0 ? "{..." : "{")
        + text.substring(from, to)
        + (to < text.length() ? "...}" : "}");
  }

  @Override
  public String toString() {
    return "%s at %s from %.3f to %.3f s: %s %s -> %s"
        .formatted(
            client,
            node,
            start / 1e9,
            end / 1e9,
            request.getDescriptorForType().getName(),
            show(request),
            failed() ? error : "revision " + revision() + " " + show(response));
  }
}
