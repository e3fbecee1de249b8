package synod.node.replica;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.node.admin.ReplicaDigest;
import synod.store.KvStateMachine;
import synod.store.StateDigest;

/**
 * Computes state digests on request. A digest reads the whole state, so it is computed in steps.
 * Only one digest is computed at a time; requests that arrive meanwhile share the next digest.
 */
final class Digests {
  private final List<Consumer<ReplicaDigest>> waiting = new ArrayList<>();
  private final List<Consumer<ReplicaDigest>> asked = new ArrayList<>();

  /** The digest being computed; null if there is none. */
  private @Nullable StateDigest current;

  private long slot;
  private long revision;

  void ask(Consumer<ReplicaDigest> asker) {
    waiting.add(asker);
  }

  /** Whether {@link #step} has work to do. */
  boolean isWanted() {
    return current != null || !waiting.isEmpty();
  }

  /** Hashes about {@code maxBytes} more bytes, which takes a millisecond for each MiB. */
  void step(KvStateMachine machine, long maxBytes) {
    if (current == null) {
      asked.addAll(waiting);
      waiting.clear();
      slot = machine.applied();
      revision = machine.revision();
      current = machine.beginDigest();
    }
    current
        .step(maxBytes)
        .ifPresent(
            sha256 -> {
              current = null;
              asked.forEach(asker -> asker.accept(new ReplicaDigest(slot, revision, sha256)));
              asked.clear();
            });
  }

  /** Restarts the current digest because the state is about to be replaced or closed. */
  void interrupt() {
    if (current != null) {
      current.close();
      current = null;
      waiting.addAll(asked);
      asked.clear();
    }
  }
}
