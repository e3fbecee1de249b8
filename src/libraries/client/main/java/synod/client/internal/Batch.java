package synod.client.internal;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import synod.model.internal.ReadPart;
import synod.model.request.Outcome;

/**
 * Calls that were sent to a node in one message. The batch is in flight until the node starts to
 * respond. Confined to the client's thread.
 */
public final class Batch {
  private final List<Call.Attempt> attempts = new ArrayList<>();
  private boolean inFlight = true;

  /** The parts of streamed replies that have been received so far, by attempt ID. */
  private final Map<Long, List<ReadPart>> parts = new HashMap<>();

  private long partReceivedAt;
  private @Nullable ConnectionFailure connectionFailure;
  private Runnable whenUnserved = () -> {};

  /** Sets what the batch's sender does each time that the node fails to serve one of its calls. */
  void whenUnserved(Runnable action) {
    whenUnserved = action;
  }

  void unserved() {
    whenUnserved.run();
  }

  /** Records an error that is not a node's refusal, and so leaves the writes' outcomes unknown. */
  void mayBeApplied() {
    attempts.forEach(attempt -> attempt.call().mayBeApplied());
  }

  void connectionFailed(ConnectionFailure failure) {
    connectionFailure = failure;
  }

  /** Null unless the batch's connection has failed. */
  @Nullable ConnectionFailure connectionFailure() {
    return connectionFailure;
  }

  void add(Call.Attempt attempt) {
    attempts.add(attempt);
  }

  List<Call.Attempt> attempts() {
    return attempts;
  }

  void addParts(long attempt, List<ReadPart> more, long now) {
    parts.computeIfAbsent(attempt, id -> new ArrayList<>()).addAll(more);
    partReceivedAt = now;
  }

  /**
   * Whether the attempt's reply is being streamed and more of it has arrived since the given time.
   */
  boolean isReceiving(long attempt, long since) {
    return !parts.isEmpty() && parts.containsKey(attempt) && partReceivedAt - since > 0;
  }

  /** Returns an attempt's final outcome, including the parts that preceded it. */
  Outcome whole(long attempt, Outcome last, long now) {
    List<ReadPart> all = parts.isEmpty() ? null : parts.remove(attempt);
    if (all == null || !(last instanceof Outcome.Written written)) {
      return last;
    }
    partReceivedAt = now;
    all.addAll(written.reads());
    return written.with(all);
  }

  /** Marks the batch as no longer in flight. Returns true only on the first call. */
  boolean end() {
    boolean ended = inFlight;
    inFlight = false;
    return ended;
  }
}
