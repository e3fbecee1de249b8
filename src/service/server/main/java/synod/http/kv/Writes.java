package synod.http.kv;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import synod.concurrent.Causes;
import synod.http.io.HttpErrorMapper;
import synod.http.io.HttpRequest;
import synod.http.io.HttpResponse;
import synod.http.io.Json;
import synod.http.io.Problem;
import synod.http.io.RequestOptions;
import synod.model.internal.Command;
import synod.model.internal.KvLimits;
import synod.model.internal.Principal;
import synod.model.internal.Result;
import synod.model.internal.Transaction;
import synod.model.internal.TransactionAnalysis;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.model.request.Request;
import synod.node.request.RequestService;
import synod.server.LastSliceSink;
import synod.server.ResponseStreamer;
import synod.server.SharedResources;
import synod.server.read.Slices;
import synod.server.read.ViewLostException;
import synod.store.ReadView;
import synod.store.ReadViews;

/** Submits the commands of HTTP clients to the gateway. Confined to the event loop. */
public final class Writes {
  /** Covers a previous value, its encoding, and a copy of the encoding. */
  private static final int COPIES_OF_A_VALUE = 3;

  private final RequestService requests;
  private final ReadViews views;
  private final ResponseStreamer streamer;

  public Writes(SharedResources shared) {
    requests = shared.requests();
    views = shared.nodeApi().views();
    streamer = shared.streamer();
  }

  /** The result of a command, and the slot in which the command was chosen. */
  record Written<R>(R result, long slot) {
    /** A JSON response whose headers report the slot and the store's revision after the write. */
    HttpResponse response(int status, Object body, long revision) {
      return describe(Json.response(status, body), revision);
    }

    /** Adds the headers that report the slot and the store's revision after the write. */
    HttpResponse describe(HttpResponse response, long revision) {
      return response.addHeader("Synod-Revision", revision).addHeader("Synod-Slot", slot);
    }
  }

  /**
   * Checks the limits of a command, and submits it on behalf of the request's sender.
   *
   * @param session null if the client has none
   * @param success the type of result that means success; the stage fails with a {@link Problem}
   *     for any other outcome
   */
  <R extends Result> CompletionStage<Written<R>> submit(
      HttpRequest request,
      Command command,
      Request.@Nullable Stamp session,
      Duration timeout,
      Class<R> success) {
    RequestOptions.check(KvLimits.check(command));
    return requests
        .submit(request.principal(), new Operation.Write(command), session, timeout)
        .thenApply(outcome -> written(outcome, success));
  }

  /** Returns the result of a transaction; throws a {@link Problem} for any other outcome. */
  static Written<Result.Transacted> transacted(Outcome outcome, Transaction transaction) {
    Written<Result.Transacted> written = written(outcome, Result.Transacted.class);
    if (!TransactionAnalysis.mayHave(transaction, written.result())) {
      throw new Problem(
          Problem.Type.CONFLICT, "the session used this sequence for another command");
    }
    return written;
  }

  static <R extends Result> Written<R> written(Outcome outcome, Class<R> success) {
    if (!(outcome instanceof Outcome.Written written)) {
      throw HttpErrorMapper.of(outcome);
    }
    if (!success.isInstance(written.result())) {
      throw HttpErrorMapper.of(written.result())
          .withHeader("Synod-Slot", Long.toString(written.slot()));
    }
    return new Written<>(success.cast(written.result()), written.slot());
  }

  /**
   * Submits a put or delete that returns the previous value. Memory is reserved only after the
   * write, when the size of that value is known.
   *
   * @param respond builds the response, on any thread
   */
  CompletionStage<HttpResponse> submitWithPrevious(
      HttpRequest request,
      Operation.Write write,
      Request.@Nullable Stamp session,
      Duration timeout,
      Function<Outcome, HttpResponse> respond) {
    Principal client = request.principal();
    long deadline = System.nanoTime() + timeout.toNanos();
    LastSliceSink<HttpResponse> sink =
        new LastSliceSink<>(
            request.client(), () -> request.isDisconnected() || System.nanoTime() - deadline > 0);
    Function<Outcome, HttpResponse> checked =
        outcome -> respond.apply(requests.checked(client, outcome));
    return views
        .reserveFor(
            reservation ->
                requests
                    .submit(client, write, session, timeout)
                    .thenApply(outcome -> readPrevious(outcome, reservation, sink, checked))
                    .whenComplete((ended, failure) -> reservation.close()))
        .thenCompose(reading -> reading);
  }

  private CompletionStage<HttpResponse> readPrevious(
      Outcome outcome,
      ReadViews.Reservation reservation,
      LastSliceSink<HttpResponse> sink,
      Function<Outcome, HttpResponse> respond) {
    if (!(outcome instanceof Outcome.Written written
        && written.result() instanceof Result.Applied applied)) {
      return respond.apply(outcome).now();
    }
    ReadView pinned = reservation.pin(written.slot());
    if (pinned == null) {
      return respond.apply(Outcome.Unknown.PREVIOUS_LOST).now();
    }
    Function<ReadView, Outcome> read =
        view ->
            view.withPrevious(applied)
                .<Outcome>map(whole -> new Outcome.Written(whole, written.slot()))
                .orElse(Outcome.Unknown.PREVIOUS_LOST);
    return streamer
        .send(
            pinned,
            List.of(),
            view -> Slices.single(memory(view, applied), () -> respond.apply(read.apply(view))),
            sink)
        .thenApply(done -> sink.last().holding(sink.memory()))
        // A lost view must not become a refusal, because the write has been applied.
        .exceptionallyCompose(
            failure ->
                Causes.unwrap(failure) instanceof ViewLostException
                    ? respond.apply(Outcome.Unknown.PREVIOUS_LOST).now()
                    : CompletableFuture.failedFuture(failure));
  }

  /** The memory for a response with the entry that a write has replaced. Reads only metadata. */
  private static long memory(ReadView view, Result.Applied applied) {
    if (!view.keys().hasChanges(applied.revision())) {
      return 0;
    }
    return view.keys()
        .replacedBy(applied.revision())
        .map(old -> COPIES_OF_A_VALUE * ((long) old.key().length + old.valueBytes()))
        .orElse(0L);
  }
}
