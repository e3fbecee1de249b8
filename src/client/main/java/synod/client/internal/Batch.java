package synod.client.internal;

import java.util.ArrayList;
import java.util.List;

/**
 * Calls that were sent to a node in one message. The batch is in flight until the node starts to
 * respond. Confined to the client's thread.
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

  /** Marks the batch as no longer in flight. Returns true only on the first call. */
  boolean end() {
    boolean ended = inFlight;
    inFlight = false;
    return ended;
  }
}
