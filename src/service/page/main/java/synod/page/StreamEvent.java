package synod.page;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import synod.api.http.io.EventStreams;
import synod.api.http.io.Json;
import synod.model.bytes.ByteReader;
import synod.model.bytes.ByteWriter;
import synod.model.bytes.CodecException;

/**
 * An event that a node reports to the readers of {@code /v1/events}.
 *
 * @param node the node that reports it
 * @param number the event's position among that node's events, which reveals duplicates; 0 for an
 *     event that only describes the current state
 * @param kind the type of event
 * @param from the first affected slot; 0 if none
 * @param upTo the last affected slot
 * @param keys the affected keys
 * @param json the event as a JSON object, with the fields above and further details
 */
record StreamEvent(
    String node, long number, String kind, long from, long upTo, Set<String> keys, byte[] json) {
  private static final int VERSION = 1;

  /** The event kinds that occur for every slot, or periodically. */
  private static final Set<String> FREQUENT =
      Set.of(
          "accepted",
          "chosen",
          "applied",
          "commands",
          "catching-up",
          "progress",
          "rates",
          "load",
          "timer");

  /**
   * An event without a number, slots or keys.
   *
   * @param json begins with {@link EventJson#head}
   */
  static StreamEvent of(ObjectNode json) {
    return new StreamEvent(
        json.get("node").asText(), 0, json.get("kind").asText(), 0, 0, Set.of(), Json.bytes(json));
  }

  /** Whether this kind of event is rare, and is therefore retained longer than frequent events. */
  boolean isRare() {
    return isUrgent() && !kind.equals("status");
  }

  /** Whether this event is delivered immediately, because it may report a failure. */
  boolean isUrgent() {
    return !FREQUENT.contains(kind);
  }

  /** Approximate size in memory. */
  int bytes() {
    return 64 + json.length + keys.stream().mapToInt(key -> 3 * key.length()).sum();
  }

  /** Appends this event in the server-sent events format. */
  void appendTo(ByteArrayOutputStream to, String id) {
    to.writeBytes(EventStreams.event(id, kind, json));
  }

  static byte[] encode(List<StreamEvent> all) {
    return all.isEmpty()
        ? new byte[0]
        : new ByteWriter(1024).oneByte(VERSION).list(all, StreamEvent::write).toBytes();
  }

  /**
   * @param node the node that sent the report
   * @throws CodecException if the report is invalid or of another version
   */
  static List<StreamEvent> decode(String node, byte[] report) {
    if (report.length == 0) {
      return List.of();
    }
    ByteReader from = new ByteReader(report);
    from.version(VERSION, "an event report");
    List<StreamEvent> all = from.list(reader -> read(node, reader));
    from.end();
    return all;
  }

  private static void write(ByteWriter to, StreamEvent event) {
    to.varint(event.number).string(event.kind).varint(event.from).varint(event.upTo);
    to.list(new ArrayList<>(event.keys), ByteWriter::string).bytes(event.json);
  }

  private static StreamEvent read(String node, ByteReader from) {
    return new StreamEvent(
        node,
        from.varint(),
        from.string(),
        from.varint(),
        from.varint(),
        Set.copyOf(from.list(ByteReader::string)),
        from.bytes());
  }
}
