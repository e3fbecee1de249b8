package synod.node.peer;

import akka.actor.typed.ActorRef;
import java.util.Arrays;
import java.util.HashMap;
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
  private record Decoded(byte[] bytes, PeerReport report) {}

  /** The latest report of each connection, so that a repetition need not be decoded. */
  private final Map<Address, Decoded> decoded = new HashMap<>();

  private final Map<Address, MembershipMessage> waiting = new LinkedHashMap<>();
  private @Nullable ActorRef<MembershipMessage> actor;

  synchronized void deliverTo(ActorRef<MembershipMessage> started) {
    actor = started;
    waiting.values().forEach(started::tell);
    waiting.clear();
  }

  @Override
  public synchronized void reported(Address from, byte[] bytes) {
    Decoded last = decoded.get(from);
    if (last == null || !Arrays.equals(bytes, last.bytes())) {
      last = new Decoded(bytes, PeerReport.decode(bytes));
      // A malformed condition ends the connection here, and reaches no reader.
      NodeHealth.of(last.report());
      decoded.put(from, last);
    }
    deliver(from, new MembershipMessage.Reported(from, last.report()));
  }

  @Override
  public synchronized void disconnected(Address from) {
    decoded.remove(from);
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
