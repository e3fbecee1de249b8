package synod.node.request;

import synod.model.KeyRange;
import synod.model.internal.AccessControl;
import synod.model.internal.Principal;
import synod.model.internal.Query;
import synod.model.internal.Result;
import synod.model.request.Outcome;
import synod.node.state.AuthState;
import synod.store.NotPermittedException;

/**
 * Checks that a client may see an outcome, with permissions that are at least as recent as its
 * data. Thread-safe.
 */
public record AnswerPermissions(AuthState authState) {
  /** A refusal would deny the write, and a result without the value would deny the old key. */
  private static final Outcome PREVIOUS_WITHHELD =
      new Outcome.Unknown("the write was applied, but the user may not read its previous value");

  Outcome checked(Principal client, Query query, Outcome outcome) {
    AccessControl access = authState.latest();
    NotPermittedException.require(access.authorize(client, query));
    if (outcome instanceof Outcome.Answered answered) {
      require(access, client, answered.answer());
    }
    return outcome;
  }

  /**
   * Checks the parts of an answer that its query does not name.
   *
   * @throws NotPermittedException if the client may not see them
   */
  public static void require(AccessControl access, Principal client, Query.Answer answer) {
    if (access.isUnrestricted(client)) {
      return;
    }
    if (answer instanceof Query.LeaseAnswer lease) {
      lease
          .keys()
          .forEach(
              key ->
                  NotPermittedException.require(access.authorize(client, KeyRange.of(key), false)));
    }
    // A restricted user may list only leases whose keys the user may read. That check needs a
    // view, so such a user must list the leases through the etcd API.
    if (answer instanceof Query.LeasesAnswer) {
      throw new NotPermittedException(AccessControl.Verdict.DENIED);
    }
  }

  Outcome checked(Principal client, Outcome outcome) {
    if (outcome instanceof Outcome.Written written) {
      if (written.result() instanceof Result.NotPermitted refusal) {
        throw new NotPermittedException(refusal.verdict());
      }
      // The permission may have been revoked since the write, or the result may belong to another
      // user's command in the same session.
      if (written.result() instanceof Result.Applied applied
          && applied.previous() != null
          && authState.latest().authorize(client, KeyRange.of(applied.previous().key()), false)
              != AccessControl.Verdict.ALLOWED) {
        return PREVIOUS_WITHHELD;
      }
    }
    return outcome;
  }
}
