package synod.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SharesTest {
  private final Shares<String> shares = new Shares<>();

  @Test
  void theLargestHolderYieldsToSmallerHolders() {
    shares.add("greedy", 3);
    shares.add("other", 1);
    assertThat(shares.giverTo("new")).contains("greedy");
    assertThat(shares.giverTo("other")).contains("greedy");
    assertThat(shares.giverTo("greedy")).isEmpty();

    // If one client holds two units and the other holds one, a transfer would only swap their
    // counts.
    shares.add("greedy", -1);
    assertThat(shares.giverTo("other")).isEmpty();
    assertThat(shares.giverTo("new")).contains("greedy");
  }
}
