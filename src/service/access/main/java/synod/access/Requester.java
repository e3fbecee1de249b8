package synod.access;

import java.util.concurrent.CompletionStage;
import synod.model.internal.Principal;

/** A request of any API, as the {@link Store} sees it. Confined to the event loop. */
public interface Requester {
  /** The sender's identity, which determines its permissions. */
  Principal principal();

  /** The client's IP address. */
  String client();

  /** Whether the client has stopped waiting for the response. */
  boolean isClosed();

  /**
   * Reports that the request is idle until a stage completes, for example because it needs a later
   * revision.
   *
   * @param giveUp ends the wait, and should be run if the client disconnects
   */
  default void waitsFor(CompletionStage<?> stage, Runnable giveUp) {}

  /** Repeats the API's own checks of the credentials after a wait, and throws if they fail. */
  default void checkAccess() {}
}
