package synod.api.etcd.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.store.InMemoryReplica.bytes;

import org.junit.jupiter.api.Test;
import synod.etcd.messages.ResponseHeader;
import synod.model.internal.Command;
import synod.model.internal.Principal;
import synod.store.InMemoryReplica;
import synod.store.ReadView;

class LeaseResponsesTest {
  @Test
  void aPageOfKeysRetainsNoCopiesOfThem() {
    InMemoryReplica replica = new InMemoryReplica();
    InMemoryReplica.Client client = replica.client();
    client.apply(new Command.GrantLease(7, 60_000));
    client.apply(new Command.Put(bytes("k"), bytes(""), Command.Condition.NONE, false, 7));

    try (ReadView view = replica.views.pin()) {
      LeaseResponses responses =
          new LeaseResponses(view, Principal.NODE, ResponseHeader.getDefaultInstance());

      assertThat(responses.readableKeys(7, LeaseResponses.FIRST))
          .singleElement()
          .isSameAs(view.keys().get(bytes("k")).key());
    }
  }
}
