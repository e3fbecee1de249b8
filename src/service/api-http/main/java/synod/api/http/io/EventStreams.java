package synod.api.http.io;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;

/** Responses that are streams of server-sent events. */
public final class EventStreams {
  /** Sets how long clients wait before they reconnect. */
  public static final String RETRY = "retry: 1000\n";

  static final String TYPE = "text/event-stream";

  private static final byte[] END = "\n\n".getBytes(UTF_8);

  private EventStreams() {}

  /**
   * Encodes an event.
   *
   * @param json a single line
   */
  public static byte[] event(String id, String type, byte[] json) {
    byte[] head = ("id: " + id + "\nevent: " + type + "\ndata: ").getBytes(UTF_8);
    return ByteBuffer.allocate(head.length + json.length + END.length)
        .put(head)
        .put(json)
        .put(END)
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
