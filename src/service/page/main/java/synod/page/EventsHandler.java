package synod.page;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import synod.api.http.io.EventStreams;
import synod.api.http.io.HttpRequest;
import synod.api.http.io.HttpResponse;
import synod.api.http.io.Parameters;
import synod.api.http.io.Problem;
import synod.api.http.io.RequestTarget;
import synod.api.http.io.ResponseStream;

/**
 * Streams the events of the whole cluster as server-sent events: {@code GET /v1/events}. A client
 * that reconnects resumes after the event whose ID it sends, if that event is still retained.
 */
public final class EventsHandler {
  private static final int MAX_READERS = 64;

  private final ClusterView view;
  private final String node;

  public EventsHandler(ClusterView view, String node) {
    this.view = view;
    this.node = node;
  }

  public CompletionStage<HttpResponse> handle(HttpRequest request, RequestTarget target) {
    EventFilter filter = EventFilter.of(target);
    EventId last =
        request
            .getHeader("Last-Event-ID")
            .filter(id -> !id.isEmpty())
            .map(EventId::parse)
            .orElse(null);
    if (view.readers() >= MAX_READERS) {
      throw new Problem(
          Problem.Type.OVERLOADED,
          "this node serves " + MAX_READERS + " readers of events already");
    }
    return EventStreams.respond(new Reader(request, filter, last)).now();
  }

  /** An event's position in a stream, which is written as {@code STREAM-NUMBER}. */
  private record EventId(String stream, long number) {
    static EventId parse(String text) {
      int dash = text.lastIndexOf('-');
      String number = text.substring(dash + 1);
      return new EventId(
          text.substring(0, Math.max(0, dash)),
          Parameters.number("the end of header Last-Event-ID", number, 0, Long.MAX_VALUE - 1));
    }
  }

  /**
   * A client of the event stream and its position. The reader registers with the cluster view when
   * its response begins.
   */
  private final class Reader implements ResponseStream {
    private final HttpRequest request;
    private final EventFilter filter;
    private final @Nullable EventId last;

    private boolean hasJoined;
    private String name = "";

    /** Number of the next event to read; 0 at the start. */
    private long from;

    /**
     * Whether the reader is new. A new reader receives the retained events and is not notified of
     * lost events.
     */
    private boolean isNew;

    Reader(HttpRequest request, EventFilter filter, @Nullable EventId last) {
      this.request = request;
      this.filter = filter;
      this.last = last;
    }

    @Override
    public CompletionStage<Chunk> next() {
      if (!hasJoined) {
        return CompletableFuture.completedFuture(new Chunk(begin(), null));
      }
      CompletableFuture<ClusterFeed.Chunk> chunk =
          view.feed().read(from, filter).toCompletableFuture();
      request.onDisconnect(() -> chunk.complete(null));
      return chunk.thenApply(this::text);
    }

    private byte[] begin() {
      view.join();
      hasJoined = true;
      name = view.feed().name();
      long resumed = resumed();
      isNew = resumed == 0;
      from = Math.max(1, resumed);
      ByteArrayOutputStream text = new ByteArrayOutputStream();
      text.writeBytes(EventStreams.RETRY.getBytes(UTF_8));
      StreamEvent.of(EventJson.head("hello", node).put("stream", name))
          .appendTo(text, id(from - 1));
      if (last != null && isNew) {
        lost(null, "the stream has restarted: events in between are lost").appendTo(text, id(0));
      }
      return text.toByteArray();
    }

    /**
     * Returns the number that follows the last event the client received, or 0 if that event is not
     * part of this stream.
     */
    private long resumed() {
      return last != null && last.stream().equals(name) ? last.number() + 1 : 0;
    }

    /**
     * Combines all events into one response piece, because sending many small pieces costs more
     * than building them.
     */
    private @Nullable Chunk text(ClusterFeed.@Nullable Chunk chunk) {
      if (chunk == null) {
        return null;
      }
      ByteArrayOutputStream text = new ByteArrayOutputStream();
      if (chunk.lost() > 0 && !isNew) {
        long next = chunk.events().isEmpty() ? chunk.from() : chunk.events().get(0).id();
        String detail =
            "lost " + chunk.lost() + " events: the reader was too slow, or away for too long";
        lost(chunk.lost(), detail).appendTo(text, id(next - 1));
      }
      chunk.events().forEach(entry -> entry.event().appendTo(text, id(entry.id())));
      isNew = false;
      from = chunk.from();
      // The ID line doubles as a keep-alive. The client has received everything up to this ID.
      text.writeBytes(("id: " + id(from - 1) + "\n\n").getBytes(UTF_8));
      return new Chunk(text.toByteArray(), null);
    }

    private String id(long number) {
      return name + "-" + number;
    }

    @Override
    public void close() {
      if (hasJoined) {
        view.leave();
      }
    }
  }

  /**
   * @param events the number of lost events; null if unknown
   */
  private StreamEvent lost(@Nullable Long events, String detail) {
    return StreamEvent.of(EventJson.head("lost", node).put("events", events).put("detail", detail));
  }
}
