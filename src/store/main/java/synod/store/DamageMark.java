package synod.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Optional;
import synod.store.backend.OrderedStore;
import synod.store.backend.StoreKeys;

/**
 * A record in a replica's store that marks its state as corrupt and gives the reason, so that the
 * state is not served after a restart either. It is not replicated, so a state fetched from another
 * node does not contain it.
 */
public final class DamageMark {
  private DamageMark() {}

  /** Returns why the state must not be served; empty if it is not marked. */
  public static Optional<String> read(OrderedStore store) {
    return Optional.ofNullable(store.get(StoreKeys.damage()))
        .map(reason -> new String(reason, UTF_8));
  }

  /** Marks the state. The mark is durable when this method returns. */
  public static void write(OrderedStore store, String reason) {
    store.commit(List.of(new OrderedStore.Change(StoreKeys.damage(), reason.getBytes(UTF_8))));
    store.flush();
  }
}
