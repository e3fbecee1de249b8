package synod.api.http.io;

import java.util.concurrent.CompletionStage;

/** Converts the failures of a node's administration into problems for HTTP clients. */
public final class AdminErrorMapper {
  private AdminErrorMapper() {}

  /**
   * Returns a stage that fails with a {@link Problem} if the node does not answer in time.
   *
   * @param who the name of the asked part of the node, for the error message
   */
  public static <T> CompletionStage<T> of(String who, CompletionStage<T> answer) {
    return orProblem(Problem.Type.UNAVAILABLE, who, answer);
  }

  /** Like {@link #of}, for a change of the cluster, which may take effect without an answer. */
  public static <T> CompletionStage<T> ofChange(String who, CompletionStage<T> answer) {
    return orProblem(Problem.Type.OUTCOME_UNKNOWN, who, answer);
  }

  private static <T> CompletionStage<T> orProblem(
      Problem.Type type, String who, CompletionStage<T> answer) {
    return answer.exceptionally(
        failure -> {
          throw new Problem(type, "the " + who + " of this node did not answer in time");
        });
  }
}
