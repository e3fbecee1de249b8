package synod.node.role;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import synod.node.message.RoleMessage.FromHere;
import synod.node.message.RoleMessage.FromPeer;
import synod.node.message.RoleProtocol;
import synod.paxos.Ballot;
import synod.paxos.Entry;
import synod.paxos.Message;

class WaitingMessagesTest {
  private final WaitingMessages waiting = new WaitingMessages(6 * 3000);

  @Test
  void valuesBeyondTheLimitAreDroppedAndOtherMessagesAreKept() {
    byte[] value = new byte[1000];
    List<RoleProtocol> values =
        List.of(
            new FromHere(new Message.ChosenHere(1, Ballot.NONE, value)),
            new FromHere(new Message.AcceptedEntries(List.of(new Entry(2, Ballot.NONE, value)))),
            new FromPeer("n2", new Message.ChosenValues(3, List.of(value))));
    RoleProtocol progress = new FromPeer("n2", new Message.Progress(4, 3));
    for (int stall = 0; stall < 2; stall++) {
      values.forEach(waiting::add);
      values.forEach(waiting::add);
      waiting.add(progress);

      assertThat(drain()).containsExactly(values.get(0), values.get(1), values.get(2), progress);
    }
  }

  @Test
  void aMessageLargerThanTheLimitIsKept() {
    waiting.add(new FromHere(new Message.ChosenHere(1, Ballot.NONE, new byte[100_000])));

    assertThat(drain()).hasSize(1);
  }

  @Test
  void onlyTheLatestFetchOfEachPeerIsKept() {
    waiting.add(fetch("n2", 1));
    waiting.add(fetch("n3", 1));
    waiting.add(fetch("n2", 1));
    waiting.add(fetch("n2", 7));

    assertThat(drain()).containsExactly(fetch("n3", 1), fetch("n2", 7));
  }

  private static FromPeer fetch(String peer, long from) {
    return new FromPeer(peer, new Message.FetchChosen(from));
  }

  private List<RoleProtocol> drain() {
    List<RoleProtocol> messages = new ArrayList<>();
    while (!waiting.isEmpty()) {
      messages.add(waiting.remove());
    }
    return messages;
  }
}
