package synod.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Optional;
import synod.store.backend.OrderedStore;
import synod.store.backend.StoreKeys;

/**
 * The mark in a replica's store that its state is damaged, with the reason: after a restart it must
 * not be served either. Not part of the replicated state, so a state fetched from another node
 * comes without it.
 */
public final class DamageMark {
  private DamageMark() {}

  /** Why the state must not be served, if it must not. */
  public static Optional<String> read(OrderedStore store) {
    return Optional.ofNullable(store.get(StoreKeys.damage()))
        .map(reason -> new String(reason, UTF_8));
  }

  /** Durable on return. */
  public static void write(OrderedStore store, String reason) {
    store.commit(List.of(new OrderedStore.Change(StoreKeys.damage(), reason.getBytes(UTF_8))));
    store.flush();
  }
}
