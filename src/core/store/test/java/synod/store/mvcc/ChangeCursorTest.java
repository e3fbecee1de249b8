package synod.store.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import synod.store.InMemoryReplica;
import synod.store.ReadView;

class ChangeCursorTest {
  @Test
  void aChangeRetainsNoCopyOfALongKey() {
    InMemoryReplica replica = new InMemoryReplica();
    InMemoryReplica.Client client = replica.client();
    String key = "k".repeat(1_000);
    client.put(key, "old");
    client.put(key, "new");

    try (ReadView view = replica.views.pin();
        ChangeCursor changes = view.keys().changes(view.revision(), 0)) {
      byte[] shared = view.keys().get(InMemoryReplica.bytes(key)).key();
      Change change = changes.next();

      assertThat(change.version().key()).isSameAs(shared);
      assertThat(change.previous().key()).isSameAs(shared);
    }
  }
}
