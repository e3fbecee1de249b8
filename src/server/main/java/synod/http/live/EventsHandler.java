package synod.http.live;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.ByteArrayOutputStream;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import synod.http.io.EventStreams;
import synod.http.io.HttpRequest;
import synod.http.io.HttpResponse;
import synod.http.io.Json;
import synod.http.io.Parameters;
import synod.http.io.Problem;
import synod.http.io.RequestTarget;
import synod.http.io.ResponseStream;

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
    String last = request.getHeader("Last-Event-ID").orElse("");
    if (view.readers() >= MAX_READERS) {
      throw new Problem(
          Problem.Type.OVERLOADED,
          "this node serves " + MAX_READERS + " readers of events already");
    }
    return CompletableFuture.completedFuture(
        EventStreams.respond(new Reader(request, filter, last)));
  }

  /** One reader and its position; joins the cluster view when its response begins. */
  private final class Reader implements ResponseStream {
    private final HttpRequest request;
    private final EventFilter filter;
    private final String last;

    private String name;

    /** Number of the next event to read; 0 at the start. */
    private long from;

    /**
     * Whether the reader is new. A new reader gets the retained events, without a notice of loss.
     */
    private boolean isNew;

    Reader(HttpRequest request, EventFilter filter, String last) {
      this.request = request;
      this.filter = filter;
      this.last = last;
    }

    @Override
    public CompletionStage<Piece> next() {
      if (from == 0) {
        return CompletableFuture.completedFuture(new Piece(begin(), null));
      }
      CompletableFuture<ClusterFeed.Chunk> chunk =
          view.feed().read(from, filter).toCompletableFuture();
      request.onDisconnect(() -> chunk.complete(null));
      return chunk.thenApply(this::text);
    }

    private byte[] begin() {
      view.join();
      name = view.feed().name();
      long resumed = resumed(name, last);
      isNew = resumed == 0;
      from = Math.max(1, resumed);
      ByteArrayOutputStream first = new ByteArrayOutputStream();
      first.writeBytes(EventStreams.RETRY.getBytes(UTF_8));
      hello(name, from - 1, first);
      if (!last.isEmpty() && isNew) {
        lost(name, from - 1, -1, first);
      }
      return first.toByteArray();
    }

    private Piece text(ClusterFeed.Chunk chunk) {
      if (chunk == null) {
        return null;
      }
      long gone = isNew ? 0 : chunk.lost();
      isNew = false;
      from = chunk.from();
      return new Piece(EventsHandler.this.text(name, chunk, gone), null);
    }

    @Override
    public void close() {
      if (from > 0) {
        view.leave();
      }
    }
  }

  /**
   * The number after the last event that the client received; 0 if that event isn't part of this
   * stream.
   */
  private static long resumed(String name, String last) {
    if (!last.startsWith(name + "-")) {
      return 0;
    }
    return Parameters.number(
            "header Last-Event-ID", last.substring(name.length() + 1), 0, Long.MAX_VALUE - 1)
        + 1;
  }

  private byte[] text(String name, ClusterFeed.Chunk chunk, long gone) {
    // All events in one piece, because many small pieces cost more to send than to build.
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    if (gone > 0) {
      long next = chunk.events().isEmpty() ? chunk.from() : chunk.events().get(0).id();
      lost(name, next - 1, gone, text);
    }
    for (ClusterFeed.Entry entry : chunk.events()) {
      entry.event().appendTo(text, name + "-" + entry.id());
    }
    // Also serves as a keep-alive: a client that resumes has received everything up to this id.
    text.writeBytes(("id: " + name + "-" + (chunk.from() - 1) + "\n\n").getBytes(UTF_8));
    return text.toByteArray();
  }

  private void hello(String name, long id, ByteArrayOutputStream to) {
    ObjectNode json = EventJson.head("hello", node, EventJson.nowMicros()).put("stream", name);
    event("hello", name + "-" + id, json, to);
  }

  /**
   * @param events the number of lost events; -1 if unknown
   */
  private void lost(String name, long id, long events, ByteArrayOutputStream to) {
    ObjectNode json = EventJson.head("lost", node, EventJson.nowMicros());
    json.put("events", events < 0 ? null : events);
    json.put(
        "detail",
        events < 0
            ? "this is another stream than before: events in between are lost"
            : "lost " + events + " events: the reader was too slow, or away for too long");
    event("lost", name + "-" + id, json, to);
  }

  private void event(String kind, String id, ObjectNode json, ByteArrayOutputStream to) {
    new StreamEvent(node, 0, kind, 0, 0, Set.of(), Json.bytes(json)).appendTo(to, id);
  }
}
