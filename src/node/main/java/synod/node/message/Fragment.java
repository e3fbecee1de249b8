package synod.node.message;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A piece of an encoded Paxos message. Large messages are split because Akka drops a frame above
 * its maximum size; most messages are a single fragment. A lost fragment loses the message.
 *
 * @param sender the incarnation of the sending process, so that ids don't repeat
 * @param id identifies the message among the sender's messages
 * @param index the position of this piece, from 0
 * @param count the number of pieces in the message
 */
public record Fragment(long sender, long id, int index, int count, byte[] bytes) {
  /** Splits a message into pieces of at most {@code maxBytes}. */
  public static List<Fragment> split(long sender, long id, byte[] message, int maxBytes) {
    int count = (message.length + maxBytes - 1) / maxBytes;
    List<Fragment> fragments = new ArrayList<>(count);
    for (int index = 0; index < count; index++) {
      int start = index * maxBytes;
      byte[] piece = Arrays.copyOfRange(message, start, Math.min(message.length, start + maxBytes));
      fragments.add(new Fragment(sender, id, index, count, piece));
    }
    return fragments;
  }
}
