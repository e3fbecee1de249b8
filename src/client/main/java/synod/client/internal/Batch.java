package synod.client.internal;

import java.util.ArrayList;
import java.util.List;

/**
 * Calls that were sent to a node in one message, in flight until the node starts to answer it.
 * Belongs to its {@link ClientCore}.
 */
public final class Batch {
  private final List<Call.Attempt> attempts = new ArrayList<>();
  private boolean inFlight = true;

  void add(Call.Attempt attempt) {
    attempts.add(attempt);
  }

  List<Call.Attempt> attempts() {
    return attempts;
  }

  /** Ends the wait for the first answer; returns true only the first time. */
  boolean end() {
    boolean ended = inFlight;
    inFlight = false;
    return ended;
  }
}
