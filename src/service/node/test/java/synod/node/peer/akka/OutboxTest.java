package synod.node.peer.akka;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;
import synod.node.message.Bundle;
import synod.paxos.Message;
import synod.paxos.Role;

class OutboxTest {
  private static final long MAX_BYTES = 1_000;

  private final Queue<Runnable> loop = new ArrayDeque<>();
  private final List<Bundle> sent = new ArrayList<>();
  private final Map<Long, Outbox.Receiver> peers = Map.of(7L, peer(7), 8L, peer(8));
  private final Outbox outbox = new Outbox(loop::add);

  @Test
  void oneTaskSendsOneBundleToEachPeer() {
    add(7, 1, 10);
    add(8, 2, 10);
    add(7, 3, 10);
    assertThat(sent).isEmpty();

    loop.remove().run();

    assertThat(sent).containsExactlyInAnyOrder(bundle(7, 1, 3), bundle(8, 2));
    assertThat(loop).isEmpty();
  }

  @Test
  void aMessageAfterTheTaskQueuesAnother() {
    add(7, 1, 10);
    loop.remove().run();
    add(7, 2, 10);
    loop.remove().run();

    assertThat(sent).containsExactly(bundle(7, 1), bundle(7, 2));
  }

  @Test
  void aBundleStaysWithinItsSizeAndTheOrderIsKept() {
    add(7, 1, MAX_BYTES - 1);
    add(7, 2, 1);
    add(7, 3, 1);
    add(7, 4, MAX_BYTES);
    loop.remove().run();

    assertThat(sent).containsExactly(bundle(7, 1, 2), bundle(7, 3), bundle(7, 4));
  }

  @Test
  void aBundleHasALimitedNumberOfParts() {
    for (int slot = 0; slot <= Outbox.MAX_PARTS; slot++) {
      add(7, slot, 1);
    }
    loop.remove().run();

    assertThat(sent).map(bundle -> bundle.parts().size()).containsExactly(Outbox.MAX_PARTS, 1);
  }

  @Test
  void aMessageLeavesAtOnceAfterTheLoopHasStopped() {
    Outbox late =
        new Outbox(
            task -> {
              throw new RejectedExecutionException();
            });

    late.add(peer(7), part(1), 10, MAX_BYTES);

    assertThat(sent).containsExactly(bundle(7, 1));
  }

  @Test
  void anAnswerNeedsNoBundleOfItsOwnIfThereAreMessages() {
    outbox.open(peers.get(7L));
    outbox.open(peers.get(8L));
    add(7, 1, 10);
    outbox.open(peers.get(7L));

    loop.remove().run();

    assertThat(sent).containsExactlyInAnyOrder(bundle(7, 1), bundle(8));
    assertThat(loop).isEmpty();
  }

  private Outbox.Receiver peer(long ticket) {
    return parts -> sent.add(new Bundle(ticket, 1, 0, false, parts));
  }

  private void add(long ticket, long slot, long bytes) {
    outbox.add(peers.get(ticket), part(slot), bytes, MAX_BYTES);
  }

  private static Bundle bundle(long ticket, long... slots) {
    return new Bundle(
        ticket, 1, 0, false, Arrays.stream(slots).mapToObj(OutboxTest::part).toList());
  }

  private static Bundle.Part part(long slot) {
    return new Bundle.Part(Role.LEARNER, new Message.FetchChosen(slot));
  }
}
