package synod.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RequestMemoryTest {
  private final RequestMemory memory = new RequestMemory(1_600);
  private final List<RequestMemory.Account> granted = new ArrayList<>();
  private int refused;

  @Test
  void largeRequestsWaitInOrderAndLeaveRoomForOtherRequests() {
    List<RequestMemory.Account> all = new ArrayList<>();
    for (int i = 0; i < 64; i++) {
      all.add(reserve("a", 100));
    }
    assertThat(granted).hasSize(5);
    assertThat(memory.hold("a", 100)).isTrue();
    RequestMemory.Account other = reserve("b", 100);
    assertThat(granted.remove(other)).isTrue();
    other.close();

    all.forEach(RequestMemory.Account::close);

    assertThat(granted).isEqualTo(all);
    assertThat(refused).isZero();
    assertThat(memory.held()).isEqualTo(100);
  }

  @Test
  void aReservationCoversWhatItsRequestUses() {
    RequestMemory.Account account = reserve("a", 100);
    assertThat(account.hold(90)).isTrue();
    assertThat(memory.held()).isEqualTo(100);
    assertThat(account.hold(30)).isTrue();
    assertThat(memory.held()).isEqualTo(125);
    account.close();
    assertThat(memory.held()).isZero();
  }

  @Test
  void aRequestIsRefusedIfThereIsNoReservationToWaitFor() {
    memory.hold("a", 1_150);
    assertThat(reserve("a", 100).isWaiting()).isFalse();
    assertThat(refused).isOne();
  }

  @Test
  void clientsWaitInOrderWhileNoClientHasRoomForTheFirstRequest() {
    RequestMemory.Account large = reserve("a", 1_000);
    RequestMemory.Account small = reserve("b", 400);
    RequestMemory.Account first = reserve("c", 1_000);
    RequestMemory.Account second = reserve("d", 200);

    small.close();
    assertThat(second.isWaiting()).isTrue();

    large.close();
    assertThat(granted).containsExactly(large, small, first, second);
  }

  /** Reserves memory for a request whose first bytes have arrived. */
  private RequestMemory.Account reserve(String client, long bytes) {
    RequestMemory.Account account = memory.account(client);
    assertThat(account.hold(5)).isTrue();
    account.reserve(
        bytes,
        isGranted -> {
          if (isGranted) {
            granted.add(account);
          } else {
            refused++;
          }
        });
    return account;
  }
}
