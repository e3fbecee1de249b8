package synod.api.http.kv;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import synod.access.Store;
import synod.api.http.io.HttpErrorMapper;
import synod.api.http.io.HttpRequest;
import synod.api.http.io.HttpResponse;
import synod.api.http.io.Json;
import synod.api.http.io.Problem;
import synod.api.http.io.RequestOptions;
import synod.model.internal.Command;
import synod.model.internal.KvLimits;
import synod.model.internal.Result;
import synod.model.internal.Transaction;
import synod.model.internal.TransactionAnalysis;
import synod.model.request.Outcome;
import synod.model.request.Request;

/** Submits the commands of HTTP clients to the store. Confined to the event loop. */
public final class Writes {
  private final Store store;

  public Writes(Store store) {
    this.store = store;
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
    return store
        .write(request.principal(), command, session, timeout)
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
}
