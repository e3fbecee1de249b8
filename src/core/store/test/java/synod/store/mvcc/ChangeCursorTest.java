package synod.store.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import synod.store.ReadView;
import synod.store.Replica;

class ChangeCursorTest {
  @Test
  void aChangeRetainsNoCopyOfALongKey() {
    Replica replica = new Replica();
    Replica.Client client = replica.client();
    String key = "k".repeat(1_000);
    client.put(key, "old");
    client.put(key, "new");

    try (ReadView view = replica.views.pin();
        ChangeCursor changes = view.keys().changes(view.revision(), 0)) {
      byte[] shared = view.keys().get(Replica.bytes(key)).key();
      Change change = changes.next();

      assertThat(change.version().key()).isSameAs(shared);
      assertThat(change.previous().key()).isSameAs(shared);
    }
  }
}
