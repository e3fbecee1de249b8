package synod.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Optional;
import synod.store.backend.OrderedStore;
import synod.store.backend.StoreKeys;

/**
 * A record in a replica's store that marks its state as corrupt and gives the reason. The record
 * prevents the state from being served even after a restart. It is not replicated, so a state
 * fetched from another node does not contain it.
 */
public final class DamageMark {
  private DamageMark() {}

  /**
   * Returns the reason why the state must not be served; empty if the state is not marked as
   * corrupt.
   */
  public static Optional<String> read(OrderedStore store) {
    return Optional.ofNullable(store.get(StoreKeys.damage()))
        .map(reason -> new String(reason, UTF_8));
  }

  /** Marks the state as corrupt. The mark is durable when this method returns. */
  public static void write(OrderedStore store, String reason) {
    store.commit(List.of(new OrderedStore.Change(StoreKeys.damage(), reason.getBytes(UTF_8))));
    store.flush();
  }
}
