package synod.access.read;

import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.model.internal.Result;
import synod.model.request.Outcome;
import synod.store.ReadView;
import synod.store.ReadViews;

/**
 * Provides the view from which the response to a write is read: its previous value, or the ranges
 * of its transaction. Until then, a reservation keeps compactions from discarding that data.
 */
public final class WriteViews {
  private WriteViews() {}

  /**
   * Submits a write, and passes its outcome on with such a view.
   *
   * @param read gets no view unless the write has a result and the replica is open. It must {@link
   *     ReadView#pin} a view that it uses after it has returned
   */
  public static <T> CompletionStage<T> after(
      ReadViews views,
      Supplier<CompletionStage<Outcome>> submit,
      BiFunction<Outcome, @Nullable ReadView, CompletionStage<T>> read) {
    return views
        .reserveFor(
            reservation ->
                submit
                    .get()
                    .thenApply(
                        outcome -> {
                          try (ReadView view =
                              outcome instanceof Outcome.Written written
                                  ? reservation.pin(written.slot())
                                  : null) {
                            return read.apply(outcome, view);
                          }
                        })
                    .whenComplete((ended, failure) -> reservation.close()))
        .thenCompose(reading -> reading);
  }

  /** Adds the previous value to the outcome of a put or delete. May block on the disk. */
  public static Outcome withPrevious(ReadView view, Result.Applied applied, long slot) {
    return view.withPrevious(applied)
        .<Outcome>map(whole -> new Outcome.Written(whole, slot))
        .orElse(Outcome.Unknown.PREVIOUS_LOST);
  }
}
