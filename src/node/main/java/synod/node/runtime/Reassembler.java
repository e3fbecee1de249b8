package synod.node.runtime;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.serialization.Serialization;
import akka.serialization.SerializationExtension;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.util.Try;
import synod.node.message.Fragment;

/**
 * Reassembles messages that {@link Fragmenter} split. Buffers a bounded number of bytes: the oldest
 * incomplete messages are dropped for newer ones. Not thread-safe.
 */
public final class Reassembler {
  private static final Logger LOG = LoggerFactory.getLogger(Reassembler.class);
  private static final long MAX_HELD_BYTES = 5L << 20;

  /** Maximum number of parts per message; a part that claims more is dropped. */
  private static final int MAX_COUNT = 4_096;

  /** Approximate memory for a part in addition to its bytes. */
  private static final int PART_BYTES = 24;

  private final Serialization serialization;
  private final Map<Key, Partial> partials = new LinkedHashMap<>();
  private long heldBytes;

  private record Key(String sender, long id) {}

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

  public Reassembler(ActorSystem<?> system) {
    this.serialization = SerializationExtension.get(Adapter.toClassic(system));
  }

  /**
   * Adds a part as it came from the network. Returns the whole message if this was its last part
   * and all parts are consistent.
   */
  public Optional<Object> add(Fragment part) {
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
      giveUpOldest(key);
      return Optional.empty();
    }
    partials.remove(key);
    heldBytes -= partial.held;
    Try<Object> whole =
        serialization.deserialize(join(partial), part.serializer(), part.manifest());
    if (whole.isFailure()) {
      LOG.warn(
          "dropped a message in parts that can't be read, which delays its sender like a lost one: {}",
          whole.failed().get().toString());
    }
    return Optional.ofNullable(whole.getOrElse(() -> null));
  }

  private void giveUpOldest(Key newest) {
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
