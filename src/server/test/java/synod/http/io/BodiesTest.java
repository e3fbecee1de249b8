package synod.http.io;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.MultiMap;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import synod.http.ServerFixture;
import synod.model.internal.RequestLimits;
import synod.server.EventLoop;
import synod.server.RequestMemory;

/** Request bodies have an individual size limit, a total size limit and a timeout. */
class BodiesTest {
  private static final EventLoop LOOP = new EventLoop();
  private static final String CLIENT = "::1";

  /** Allows each client 1,000 bytes of request bodies. */
  private final Bodies bodies =
      new Bodies(LOOP, new RequestMemory(1334), Duration.ofMillis(200), RequestLimits.DEFAULT);

  @AfterAll
  static void stop() {
    LOOP.close();
  }

  @Test
  void allBodiesOfAClientTogetherAreLimited() throws Exception {
    CompletableFuture<HttpResponse> never = new CompletableFuture<>();
    CompletableFuture<HttpResponse> first = read(inChunks(600, 1), never);

    assertThat(problem(read(inChunks(600, 1), done()))).isEqualTo(Problem.Type.OVERLOADED);
    assertThat(problem(read(inChunks(100, 6), done()))).isEqualTo(Problem.Type.OVERLOADED);
    assertThat(read(inChunks(100, 4), done()).get().status()).isEqualTo(200);

    never.complete(HttpResponse.create());
    first.get();
    assertThat(read(inChunks(100, 10), done()).get().status()).isEqualTo(200);
    assertThat(read(inChunks(1000, 1), done()).get().status()).isEqualTo(200);
  }

  @Test
  void aClientThatHoldsAllItMayLeavesRoomForOthers() throws Exception {
    CompletableFuture<HttpResponse> never = new CompletableFuture<>();
    for (int i = 0; i < 2000; i++) {
      read(inChunks(1, 1), never);
    }

    assertThat(problem(read(inChunks(1, 1), done()))).isEqualTo(Problem.Type.OVERLOADED);
    assertThat(read(bodies, "::2", inChunks(250, 1), bytes -> done()).get().status())
        .isEqualTo(200);
    assertThat(problem(read(bodies, "::2", inChunks(251, 1), bytes -> done())))
        .isEqualTo(Problem.Type.OVERLOADED);
  }

  @Test
  void aBodyIsPassedOnUnchanged() throws Exception {
    CompletableFuture<byte[]> seen = new CompletableFuture<>();
    HttpRequest.Body body =
        body(
            reader -> {
              reader.take(new byte[] {1, 2});
              reader.take(new byte[] {3});
              reader.end();
            });
    read(
        bodies,
        CLIENT,
        body,
        bytes -> {
          seen.complete(bytes);
          return done();
        });

    assertThat(seen.get(10, TimeUnit.SECONDS)).containsExactly(1, 2, 3);
  }

  @Test
  void aBodyThatIsTooLargeIsNotHeld() throws Exception {
    Bodies small =
        new Bodies(
            LOOP, new RequestMemory(10_000_000), Duration.ofSeconds(10), RequestLimits.DEFAULT);

    assertThat(problem(read(small, CLIENT, inChunks(1000, 5000), body -> done())))
        .isEqualTo(Problem.Type.TOO_LARGE);
  }

  @Test
  void neitherTinyChunksNorAnsweredBodiesStayInMemory() throws Exception {
    Bodies withLongTimeout =
        new Bodies(LOOP, new RequestMemory(10_000), Duration.ofHours(1), RequestLimits.DEFAULT);
    CompletableFuture<HttpRequest.Reader> unfinished = new CompletableFuture<>();
    CompletableFuture<HttpRequest.Reader> later = new CompletableFuture<>();
    read(withLongTimeout, CLIENT, body(unfinished::complete), bytes -> done());
    CompletableFuture<HttpResponse> answer =
        read(withLongTimeout, CLIENT, body(later::complete), bytes -> done());

    WeakReference<byte[]> whole = send(later.get(), 1_000);
    LOOP.execute(later.get()::end);
    assertThat(answer.get().status()).isEqualTo(200);
    WeakReference<byte[]> chunk = send(unfinished.get(), 1);
    send(unfinished.get(), 1);

    ServerFixture.await(
        () -> {
          System.gc();
          return whole.get() == null && chunk.get() == null;
        });
    LOOP.execute(unfinished.get()::broken);
  }

  private static WeakReference<byte[]> send(HttpRequest.Reader to, int bytes) {
    byte[] chunk = new byte[bytes];
    LOOP.execute(() -> to.take(chunk));
    return new WeakReference<>(chunk);
  }

  @Test
  void aBodyThatDoesNotArriveTimesOut() throws Exception {
    HttpRequest.Body stuck = body(reader -> reader.take(new byte[1]));

    assertThat(problem(read(stuck, done()))).isEqualTo(Problem.Type.REQUEST_TIMEOUT);
    assertThat(read(inChunks(1000, 1), done()).get().status()).isEqualTo(200);
  }

  private CompletableFuture<HttpResponse> read(
      HttpRequest.Body body, CompletableFuture<HttpResponse> answer) {
    return read(bodies, CLIENT, body, bytes -> answer);
  }

  private static CompletableFuture<HttpResponse> read(
      Bodies bodies,
      String client,
      HttpRequest.Body body,
      java.util.function.Function<byte[], java.util.concurrent.CompletionStage<HttpResponse>> use) {
    HttpRequest request =
        new HttpRequest("PUT", "/", MultiMap.caseInsensitiveMultiMap(), body, client);
    CompletableFuture<HttpResponse> answer = new CompletableFuture<>();
    LOOP.execute(
        () ->
            bodies
                .read(request, 2000, "it", use)
                .whenComplete(
                    (response, failure) -> {
                      if (failure == null) {
                        answer.complete(response);
                      } else {
                        answer.completeExceptionally(failure);
                      }
                    }));
    return answer;
  }

  /** Sends a request body once the server starts to read it. */
  private interface Arrival {
    void at(HttpRequest.Reader reader);
  }

  private static HttpRequest.Body body(Arrival arrival) {
    return new HttpRequest.Body() {
      @Override
      public long announced() {
        return -1;
      }

      @Override
      public void read(HttpRequest.Reader reader) {
        arrival.at(reader);
      }
    };
  }

  private static HttpRequest.Body inChunks(int size, int count) {
    return body(
        reader -> {
          for (int i = 0; i < count; i++) {
            reader.take(new byte[size]);
          }
          reader.end();
        });
  }

  private static CompletableFuture<HttpResponse> done() {
    return CompletableFuture.completedFuture(HttpResponse.create());
  }

  private static Problem.Type problem(CompletableFuture<HttpResponse> answer) throws Exception {
    try {
      throw new AssertionError("answered " + answer.get(10, TimeUnit.SECONDS));
    } catch (ExecutionException e) {
      Throwable cause = e.getCause();
      return ((Problem) (cause instanceof Problem ? cause : cause.getCause())).type();
    }
  }
}
