package synod.admin.http;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import synod.api.http.io.HttpRequest;
import synod.api.http.io.HttpResponse;
import synod.api.http.io.RequestTarget;

/**
 * Serves the OpenAPI description of the HTTP API: {@code GET /openapi.json}. The file is read once,
 * at the first request. Confined to the event loop.
 */
public final class OpenApiHandler {
  private static final String FILE = "/synod/openapi.json";

  private final Executor blocking;
  private final Executor loop;
  private @Nullable CompletableFuture<byte[]> content;

  /**
   * @param blocking the executor that reads the file
   */
  public OpenApiHandler(Executor blocking, Executor loop) {
    this.blocking = blocking;
    this.loop = loop;
  }

  public CompletionStage<HttpResponse> handle(HttpRequest request, RequestTarget target) {
    if (content == null || content.isCompletedExceptionally()) {
      content = CompletableFuture.supplyAsync(OpenApiHandler::read, blocking);
    }
    return content.thenApplyAsync(
        bytes -> HttpResponse.create().withEntity(HttpResponse.JSON, bytes), loop);
  }

  private static byte[] read() {
    try (InputStream in = OpenApiHandler.class.getResourceAsStream(FILE)) {
      return Objects.requireNonNull(in, FILE + " is not on the class path").readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
