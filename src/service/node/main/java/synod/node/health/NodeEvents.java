package synod.node.health;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import synod.logging.Log;

/**
 * A node's event stream, shared by logging, metrics and tests. Listeners run on the publisher's
 * thread and must not block. Each role's events arrive in order.
 */
public final class NodeEvents {
  private static final Log STEPS = Log.of(Log.VERBOSE + ".paxos");

  private final List<Consumer<NodeEvent>> listeners = new CopyOnWriteArrayList<>();

  /** Whether any listener needs {@link NodeEvent.EntriesApplied} events. */
  private volatile boolean entriesWanted;

  /** Adds a listener and returns a task that removes it. */
  public Runnable listen(Consumer<NodeEvent> listener) {
    listeners.add(listener);
    return () -> listeners.remove(listener);
  }

  /** Switches the publication of {@link NodeEvent.EntriesApplied} on or off. */
  public void wantEntries(boolean wanted) {
    entriesWanted = wanted;
  }

  /**
   * Whether the node is verbose, and therefore keeps the events of the latest writes for the live
   * page.
   */
  public static boolean keepsWrites() {
    return STEPS.isDebugEnabled();
  }

  public boolean entriesWanted() {
    return entriesWanted || keepsWrites();
  }

  public void publish(NodeEvent event) {
    for (Consumer<NodeEvent> listener : listeners) {
      listener.accept(event);
    }
  }
}
