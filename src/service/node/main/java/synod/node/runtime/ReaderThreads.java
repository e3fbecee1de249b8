package synod.node.runtime;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import java.util.concurrent.Executor;
import synod.model.internal.Query;

/**
 * The threads that read from views. Short and long reads have separate threads, so that a range
 * read never delays the read of a single key.
 */
public record ReaderThreads(Executor shortReads, Executor longReads) {
  /** The dispatchers that {@code actor-system.conf} defines. */
  public static ReaderThreads of(ActorSystem<?> system) {
    return new ReaderThreads(
        system.dispatchers().lookup(DispatcherSelector.fromConfig("synod.readers.short-reads")),
        system.dispatchers().lookup(DispatcherSelector.fromConfig("synod.readers.long-reads")));
  }

  /** Whether a query reads at most one key. */
  public static boolean isShort(Query query) {
    return isOneKey(query)
        || query instanceof Query.Revisions
        || (query instanceof Query.GetLease lease && lease.limit() == 0);
  }

  /** Whether a query asks for one key, and may therefore be answered from memory. */
  public static boolean isOneKey(Query query) {
    return query instanceof Query.Get
        || (query instanceof Query.Range range && range.selection().range().isOneKey());
  }
}
