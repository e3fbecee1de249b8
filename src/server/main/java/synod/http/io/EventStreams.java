package synod.http.io;

/** Responses that are streams of server-sent events. */
public final class EventStreams {
  /** Sets how long clients wait before they reconnect. */
  public static final String RETRY = "retry: 1000\n";

  private EventStreams() {}

  /** A streamed response that neither clients nor proxies may cache or buffer. */
  public static HttpResponse respond(ResponseStream events) {
    return HttpResponse.create()
        .addHeader("Cache-Control", "no-store")
        .addHeader("X-Accel-Buffering", "no")
        .withStream("text/event-stream", HttpResponse.UNKNOWN, events);
  }
}
