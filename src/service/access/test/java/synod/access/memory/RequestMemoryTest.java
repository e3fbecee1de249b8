package synod.access.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import synod.access.memory.RequestMemory.Account;
import synod.access.memory.RequestMemory.AdmissionDecision;

class RequestMemoryTest {
  private static final int SIZE = 1 << 20;
  private static final int LARGE = 100_000;

  private final FakeLoop fake = new FakeLoop();
  private final RequestMemory memory =
      new RequestMemory(fake.loop, SIZE, new ConnectionMemoryPool(0, refusal -> {}), () -> {});
  private final List<Account> continued = new ArrayList<>();

  private List<Account> accounts(int count) {
    return Stream.generate(() -> memory.account("a", true)).limit(count).toList();
  }

  private void closeInOrder(List<Account> accounts) {
    for (Account account : accounts) {
      assertThat(memory.used()).isLessThanOrEqualTo(SIZE);
      account.close();
      fake.advance(Duration.ZERO);
    }
    assertThat(memory.used()).isZero();
  }

  @Test
  void largeRequestsWaitForTheirUploadInOrder() {
    List<Account> all = accounts(64);
    for (Account account : all) {
      assertThat(account.hold(5)).isTrue();
      account.reserveUpload(LARGE, () -> continued.add(account));
    }
    assertThat(continued).as("one in its own stage, and three that borrow").hasSize(4);

    closeInOrder(all);

    assertThat(continued).isEqualTo(all);
  }

  @Test
  void anUploadCoversWhatItsRequestHolds() {
    Account account = memory.account("a", true);
    account.hold(5);
    account.reserveUpload(LARGE, () -> {});

    assertThat(account.hold(LARGE - 5)).isTrue();
    assertThat(memory.used()).isEqualTo(LARGE);
    assertThat(account.hold(30)).isTrue();
    assertThat(memory.used()).isEqualTo(LARGE + 30);
    closeInOrder(List.of(account));
  }

  @Test
  void expensiveRequestsWaitForTheirExecutionWhileShortOnesPass() {
    List<Account> all = accounts(64);
    for (Account account : all) {
      if (account.beginExecution(LARGE, () -> continued.add(account)) == AdmissionDecision.NOW) {
        continued.add(account);
      }
    }
    Account shortOne = memory.account("a", true);

    assertThat(continued).as("one in its own stage, and three that borrow").hasSize(4);
    assertThat(shortOne.beginExecution(RequestMemory.SHORT_BYTES, () -> {}))
        .isEqualTo(AdmissionDecision.NOW);
    shortOne.close();
    closeInOrder(all);
    assertThat(continued).isEqualTo(all);
  }

  @Test
  void aRequestThatEndsJustAfterItsGrantReleasesItAndDoesNotContinue() {
    List<Account> all = accounts(2);
    all.forEach(account -> account.beginExecution(SIZE, () -> continued.add(account)));

    all.forEach(Account::close);
    fake.advance(Duration.ZERO);

    assertThat(continued).isEmpty();
    assertThat(memory.used()).isZero();
  }

  @Test
  void eachReserveOutlastsTheRequestsThatAreLessImportant() {
    fill("a", 5_000);
    assertThat(memory.account("b", true).hold(5_000)).as("another address").isTrue();

    Stream.of("b", "c", "d", "e").forEach(address -> fill(address, 5_000));
    assertThat(memory.account("a", true).hold(1_000)).as("a short request").isTrue();

    fill("a", 1_000);
    Account renewal = memory.account("a", true);
    renewal.setUrgent(true);
    assertThat(renewal.hold(1_000)).isTrue();
  }

  @Test
  void aBurstBorrowsAtMostHalfOfTheConnectionMemoryPool() {
    ConnectionMemoryPool open = new ConnectionMemoryPool(8 * SIZE, refusal -> {});
    RequestMemory borrowing = new RequestMemory(fake.loop, SIZE, open, () -> {});

    List<Account> burst =
        Stream.generate(() -> borrowing.account("a", true))
            .takeWhile(account -> account.hold(60_000))
            .toList();

    assertThat(open.used()).isBetween(3L * SIZE, 4L * SIZE);
    assertThat(borrowing.account("b", false).hold(SIZE)).as("a stranger").isFalse();
    burst.forEach(Account::close);
    assertThat(open.used() + borrowing.used()).isZero();
  }

  @Test
  void uploadsOfThreeTimesThePoolUseHalfOfItAndAllExecute() {
    int bytes = SIZE / 100;
    List<Account> all = accounts(300);
    all.forEach(account -> account.reserveUpload(bytes, () -> continued.add(account)));
    fake.runFor(Duration.ofSeconds(1));

    assertThat(memory.used()).isGreaterThanOrEqualTo(50L * bytes);
    assertThat(memory.waiting()).isEqualTo(all.size() - continued.size());
    Account other = memory.account("b", true);
    AtomicBoolean isGranted = new AtomicBoolean();
    other.reserveUpload(bytes, () -> isGranted.set(true));
    assertThat(isGranted).as("another address").isTrue();
    other.close();

    for (int i = 0; i < all.size(); i++) {
      assertThat(continued.get(i).beginExecution(2L * bytes, () -> {}))
          .isEqualTo(AdmissionDecision.NOW);
      assertThat(memory.used()).isLessThanOrEqualTo(SIZE);
      continued.get(i).close();
      fake.runFor(Duration.ofMillis(50));
    }
    assertThat(memory.used() + memory.waiting()).isZero();
  }

  private void fill(String address, int bytes) {
    while (memory.account(address, true).hold(bytes)) {
      assertThat(memory.used()).isLessThanOrEqualTo(SIZE);
    }
  }
}
