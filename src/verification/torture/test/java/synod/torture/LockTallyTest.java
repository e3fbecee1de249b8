package synod.torture;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import synod.torture.LockTally.Term;

class LockTallyTest {
  private final LockTally tally = new LockTally();

  @Test
  void holdersThatFollowEachOtherAreFine() {
    tally.held(new Term("b", 2, 30, 40), true);
    tally.held(new Term("a", 1, 10, 20), false);

    assertThat(tally.problems()).isEmpty();
    assertThat(tally.counts()).isEqualTo(new LockTally.Counts(2, 1, 0));
  }

  @Test
  void twoHoldersAtOnceAreNamed() {
    tally.held(new Term("a", 1, 10, 20), false);
    tally.held(new Term("b", 2, 15, 16), false);

    assertThat(tally.problems())
        .containsExactly("a and b had the lock at once, with the tokens 1 and 2");
  }

  @Test
  void aTokenThatDoesNotGrowIsNamed() {
    tally.held(new Term("a", 7, 10, 20), false);
    tally.held(new Term("b", 7, 30, 40), false);

    assertThat(tally.problems()).containsExactly("b got the lock with the token 7, after a with 7");
  }
}
