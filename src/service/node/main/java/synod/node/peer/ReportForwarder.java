package synod.node.peer;

import akka.actor.typed.ActorRef;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import synod.membership.Address;
import synod.membership.PeerReport;
import synod.node.message.MembershipMessage;
import synod.node.peer.channel.ReportChannels;
import synod.node.state.NodeHealth;

/**
 * Passes the events of the report connections to the membership actor. The peer port opens long
 * before the actors start, so the latest events of each address wait until then. Thread-safe.
 */
final class ReportForwarder implements ReportChannels.Listener {
  private final Map<Address, MembershipMessage> waiting = new LinkedHashMap<>();
  private @Nullable ActorRef<MembershipMessage> actor;

  synchronized void deliverTo(ActorRef<MembershipMessage> started) {
    actor = started;
    waiting.values().forEach(started::tell);
    waiting.clear();
  }

  @Override
  public void reported(Address from, byte[] bytes) {
    PeerReport report = PeerReport.decode(bytes);
    NodeHealth.of(report); // A malformed condition ends the connection here, and reaches no reader.
    deliver(from, new MembershipMessage.Reported(from, report));
  }

  @Override
  public synchronized void disconnected(Address from) {
    if (actor == null) {
      waiting.remove(from);
    } else {
      actor.tell(new MembershipMessage.Disconnected(from));
    }
  }

  @Override
  public synchronized void called(Address from) {
    if (!waiting.containsKey(from)) {
      deliver(from, new MembershipMessage.Called(from));
    }
  }

  private synchronized void deliver(Address from, MembershipMessage message) {
    if (actor == null) {
      waiting.put(from, message);
    } else {
      actor.tell(message);
    }
  }
}
