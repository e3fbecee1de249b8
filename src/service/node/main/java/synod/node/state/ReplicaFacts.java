package synod.node.state;

import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import synod.model.internal.FormatVersion;

/**
 * The size and format of this node's replica, on which its maintenance depends. The learner is the
 * only writer, and any thread may read.
 */
public final class ReplicaFacts {
  private volatile ReplicaView view =
      new ReplicaView(
          FormatVersion.LATEST, FormatVersion.INITIAL, 0, 0, 0, false, 0, false, Set.of());
  private volatile BiConsumer<ReplicaView, ReplicaView> onChange = (before, after) -> {};
  private final AtomicReference<LogTime> logTime = new AtomicReference<>(LogTime.INITIAL);

  public ReplicaView view() {
    return view;
  }

  /** The log time of the last applied entry. Only the learner sets it. */
  public AtomicReference<LogTime> logTime() {
    return logTime;
  }

  public void update(ReplicaView now) {
    ReplicaView before = view;
    view = now;
    onChange.accept(before, now);
  }

  /**
   * Replaces the listener, which receives the views before and after each change and must not
   * block.
   */
  public void onChange(BiConsumer<ReplicaView, ReplicaView> listener) {
    onChange = listener;
  }
}
