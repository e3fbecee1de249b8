package synod.checker.search;

import org.jspecify.annotations.Nullable;

/** Runs the model's steps and counts them against a limit. */
final class Stepper<S, O> {
  private final Model<S, O> model;
  private final long limit;
  private long taken;

  Stepper(Model<S, O> model, long limit) {
    this.model = model;
    this.limit = limit;
  }

  Model<S, O> model() {
    return model;
  }

  @Nullable S step(S state, O operation) {
    taken++;
    return model.step(state, operation);
  }

  long taken() {
    return taken;
  }

  boolean exhausted() {
    return taken > limit;
  }
}
