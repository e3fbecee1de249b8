package synod.http.io;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Responses that are streams of server-sent events. */
public final class EventStreams {
  /** Sets how long clients wait before they reconnect. */
  public static final String RETRY = "retry: 1000\n";

  static final String TYPE = "text/event-stream";

  private EventStreams() {}

  /**
   * Encodes an event.
   *
   * @param id null for an event without an ID
   * @param json a single line
   */
  public static byte[] event(@Nullable Object id, String type, byte[] json) {
    byte[] head =
        ((id == null ? "" : "id: " + id + "\n") + "event: " + type + "\ndata: ").getBytes(UTF_8);
    byte[] end = "\n\n".getBytes(UTF_8);
    return ByteBuffer.allocate(head.length + json.length + end.length)
        .put(head)
        .put(json)
        .put(end)
        .array();
  }

  /** A streamed response that neither clients nor proxies may cache or buffer. */
  public static HttpResponse respond(ResponseStream events) {
    return HttpResponse.create()
        .addHeader("Cache-Control", "no-store")
        .addHeader("X-Accel-Buffering", "no")
        .withStream(TYPE, HttpResponse.UNKNOWN, events);
  }
}
