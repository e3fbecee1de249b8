package synod.node.runtime;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.bytes.CodecException;
import synod.node.message.Fragment;
import synod.paxos.Message;
import synod.wire.MessageCodec;

/**
 * Decodes Paxos messages from their {@link Fragment}s. The buffer is bounded: the oldest incomplete
 * messages are dropped to make room for newer ones. Not thread-safe.
 */
public final class Reassembler {
  private static final Logger LOG = LoggerFactory.getLogger(Reassembler.class);
  private static final long MAX_HELD_BYTES = 5L << 20;

  /** Maximum number of fragments per message; a fragment with a higher count is dropped. */
  private static final int MAX_COUNT = 4_096;

  /** Approximate memory overhead per fragment. */
  private static final int PART_BYTES = 24;

  private final Map<Key, Partial> partials = new LinkedHashMap<>();
  private long heldBytes;

  private record Key(long sender, long id) {}

  private static final class Partial {
    final byte[][] pieces;
    int missing;
    int bytes;

    /** The memory held, including the fixed cost of a message whose parts are empty. */
    long held;

    Partial(int count) {
      pieces = new byte[count][];
      missing = count;
    }
  }

  /**
   * Adds a fragment received from the network. Returns the whole message once all of its fragments
   * have arrived and are consistent.
   */
  public Optional<Message> add(Fragment part) {
    if (part.count() < 1
        || part.count() > MAX_COUNT
        || part.index() < 0
        || part.index() >= part.count()) {
      return Optional.empty();
    }
    Key key = new Key(part.sender(), part.id());
    Partial partial = partials.computeIfAbsent(key, unused -> new Partial(part.count()));
    if (partial.pieces.length != part.count() || partial.pieces[part.index()] != null) {
      return Optional.empty();
    }
    partial.pieces[part.index()] = part.bytes();
    partial.bytes += part.bytes().length;
    long added = part.bytes().length + (partial.held == 0 ? PART_BYTES * (8 + part.count()) : 0);
    partial.held += added;
    heldBytes += added;
    if (--partial.missing > 0) {
      dropOldest(key);
      return Optional.empty();
    }
    partials.remove(key);
    heldBytes -= partial.held;
    try {
      return Optional.of(MessageCodec.decode(join(partial)));
    } catch (CodecException e) {
      LOG.warn("a message can't be decoded and is dropped as if it were lost: {}", e.getMessage());
      return Optional.empty();
    }
  }

  private void dropOldest(Key newest) {
    Iterator<Map.Entry<Key, Partial>> oldest = partials.entrySet().iterator();
    while (heldBytes > MAX_HELD_BYTES && oldest.hasNext()) {
      Map.Entry<Key, Partial> victim = oldest.next();
      if (!victim.getKey().equals(newest)) {
        heldBytes -= victim.getValue().held;
        oldest.remove();
      }
    }
  }

  private static byte[] join(Partial partial) {
    byte[] whole = new byte[partial.bytes];
    int at = 0;
    for (byte[] piece : partial.pieces) {
      System.arraycopy(piece, 0, whole, at, piece.length);
      at += piece.length;
    }
    return whole;
  }
}
