package synod.http.io;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import org.jspecify.annotations.Nullable;

/** Responses that are streams of server-sent events. */
public final class EventStreams {
  /** Sets how long clients wait before they reconnect. */
  public static final String RETRY = "retry: 1000\n";

  static final String TYPE = "text/event-stream";

  private EventStreams() {}

  /**
   * Appends an event.
   *
   * @param id null for an event without an ID
   * @param json a single line
   */
  public static void append(
      ByteArrayOutputStream to, @Nullable Object id, String type, byte[] json) {
    String head = (id == null ? "" : "id: " + id + "\n") + "event: " + type + "\ndata: ";
    to.writeBytes(head.getBytes(UTF_8));
    to.writeBytes(json);
    to.writeBytes("\n\n".getBytes(UTF_8));
  }

  /** A streamed response that neither clients nor proxies may cache or buffer. */
  public static HttpResponse respond(ResponseStream events) {
    return HttpResponse.create()
        .addHeader("Cache-Control", "no-store")
        .addHeader("X-Accel-Buffering", "no")
        .withStream(TYPE, HttpResponse.UNKNOWN, events);
  }
}
