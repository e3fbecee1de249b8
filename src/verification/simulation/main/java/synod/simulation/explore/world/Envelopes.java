package synod.simulation.explore.world;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import synod.paxos.Message;
import synod.paxos.Role;

/** Numbers the addressed messages of a {@link LearningWorld}, so that a network is a bit set. */
final class Envelopes {
  record Envelope(String from, Message message) {}

  final Messages messages = new Messages();

  private final Map<ByteBuffer, Integer> numbers = new HashMap<>();
  private final List<Envelope> envelopes = new ArrayList<>();
  private final Map<Role, List<BitSet>> byReceiver = new EnumMap<>(Role.class);

  int number(String from, String to, Role role, Message message) {
    return numbers.computeIfAbsent(
        ByteBuffer.wrap(Encoder.encode(0, from, to, role, message)),
        any -> {
          addressedTo(NodeRole.NODES.indexOf(to), role).set(envelopes.size());
          envelopes.add(new Envelope(from, message));
          return envelopes.size() - 1;
        });
  }

  Envelope get(int number) {
    return envelopes.get(number);
  }

  /** Returns the messages in a network that are addressed to one role. */
  BitSet inbox(BitSet network, int node, Role role) {
    BitSet inbox = (BitSet) network.clone();
    inbox.and(addressedTo(node, role));
    return inbox;
  }

  private BitSet addressedTo(int node, Role role) {
    return byReceiver
        .computeIfAbsent(role, any -> NodeRole.NODES.stream().map(each -> new BitSet()).toList())
        .get(node);
  }
}
