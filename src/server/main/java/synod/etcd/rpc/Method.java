package synod.etcd.rpc;

import com.google.protobuf.Message;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import synod.server.MemoryBudget;
import synod.server.Requirement;

/**
 * A call that clients can make.
 *
 * @param example an empty request
 * @param needed the requirement for a request; for the empty request, the least that any needs
 * @param isStream whether there may be any number of answers
 * @param service takes the requests of one call
 */
public record Method<Q extends Message, A extends Message>(
    Q example,
    Function<Q, Requirement> needed,
    boolean isStream,
    Function<Answers<A>, Requests<Q>> service) {
  public Method {
    Objects.requireNonNull(needed.apply(example), "every call must declare its requirement");
  }

  /** The requirement that can be checked before any request has been read. */
  Requirement least() {
    return needed.apply(example);
  }

  /**
   * An answer.
   *
   * @param message null if it was sent already
   * @param memory reserved for it; null if it is small
   */
  public record Answer<A>(A message, MemoryBudget.Reservation memory) {
    public Answer(A message) {
      this(message, null);
    }

    /** Stands for an answer that was sent in parts. */
    public static <A> Answer<A> sent() {
      return new Answer<>(null);
    }
  }

  /** Answers one request. */
  public interface Single<Q, A extends Message> {
    /**
     * @param call for the time limit
     * @return fails with a {@link EtcdError}
     */
    CompletionStage<Answer<A>> answer(Q request, Answers<A> call);
  }

  /** A call with one request and one answer. */
  public static <Q extends Message, A extends Message> Method<Q, A> single(
      Q example, Function<Q, Requirement> needed, Single<Q, A> service) {
    return new Method<>(example, needed, false, answers -> new SingleRequest<>(service, answers));
  }

  /** Answers the first request and ends the call. */
  private record SingleRequest<Q, A extends Message>(Single<Q, A> service, Answers<A> answers)
      implements Requests<Q> {
    @Override
    public CompletionStage<Void> take(Q request) {
      return service
          .answer(request, answers)
          .thenAccept(
              answer -> {
                if (answer.message() == null) {
                  answers.end();
                } else {
                  answers.end(answer.message(), answer.memory());
                }
              });
    }

    @Override
    public boolean isLasting() {
      return false;
    }

    @Override
    public void end() {}

    @Override
    public void close() {}
  }
}
