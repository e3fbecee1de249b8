package synod.node.replica;

import java.util.Optional;
import synod.node.message.LearnerMessage;
import synod.node.runtime.NodeContext;
import synod.node.runtime.RoleRef;
import synod.platform.concurrent.Causes;
import synod.storage.task.MaintenanceTask;
import synod.store.KvStateMachine;

/**
 * Verifies the replica's records against their checksum, in steps and with rests between passes.
 */
final class Scrubber {
  /**
   * Number of bytes verified per step. The learner applies no entries during a step, which takes a
   * few milliseconds.
   */
  private static final long STEP_BYTES = 512 << 10;

  /** The rest between two passes, in units of {@code synod.compare-interval}. */
  private static final int REST = 6;

  private final NodeContext node;
  private final RoleRef<LearnerMessage> learner;

  /** The time at which the rest ends. */
  private long dueAt;

  Scrubber(NodeContext node, RoleRef<LearnerMessage> learner) {
    this.node = node;
    this.learner = learner;
    this.dueAt = node.now();
  }

  boolean isDue() {
    return node.now() - dueAt >= 0;
  }

  /**
   * Takes the first of the given steps, and queues the others behind the learner's messages.
   * Blocks.
   *
   * @return false if the replica is corrupt
   */
  boolean step(KvStateMachine machine, int steps) {
    Optional<Boolean> isIntact;
    try {
      isIntact = machine.scrub(STEP_BYTES);
    } catch (RuntimeException e) {
      node.storage().failures().failed(MaintenanceTask.SCRUB, Causes.message(e));
      throw e;
    }
    if (isIntact.orElse(false)) {
      // Only a whole pass counts, because the steps before an unreadable file always succeed.
      node.storage().failures().succeeded(MaintenanceTask.SCRUB);
      dueAt = node.now() + REST * node.config().housekeeping().compareInterval().toNanos();
    } else if (isIntact.isEmpty() && steps > 1) {
      learner.send(new LearnerMessage.Maintain(steps - 1));
    }
    return isIntact.orElse(true);
  }
}
