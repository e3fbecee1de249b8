package synod.node.peer;

import akka.actor.typed.ActorRef;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import synod.membership.Address;
import synod.membership.PeerReport;
import synod.node.message.MembersMessage;
import synod.node.peer.channel.ReportChannels;
import synod.node.state.NodeHealth;

/**
 * Passes the events of the report connections to the membership actor. The peer port opens long
 * before the actors start, so the latest events of each address wait until then. Thread-safe.
 */
final class Reports implements ReportChannels.Listener {
  private final Map<Address, MembersMessage> waiting = new LinkedHashMap<>();
  private @Nullable ActorRef<MembersMessage> actor;

  synchronized void deliverTo(ActorRef<MembersMessage> started) {
    actor = started;
    waiting.values().forEach(started::tell);
    waiting.clear();
  }

  @Override
  public void reported(Address from, byte[] bytes) {
    PeerReport report = PeerReport.decode(bytes);
    NodeHealth.of(report); // A malformed condition ends the connection here, and reaches no reader.
    deliver(from, new MembersMessage.Reported(from, report));
  }

  @Override
  public synchronized void disconnected(Address from) {
    if (actor == null) {
      waiting.remove(from);
    } else {
      actor.tell(new MembersMessage.Disconnected(from));
    }
  }

  @Override
  public synchronized void called(Address from) {
    if (!waiting.containsKey(from)) {
      deliver(from, new MembersMessage.Called(from));
    }
  }

  private synchronized void deliver(Address from, MembersMessage message) {
    if (actor == null) {
      waiting.put(from, message);
    } else {
      actor.tell(message);
    }
  }
}
