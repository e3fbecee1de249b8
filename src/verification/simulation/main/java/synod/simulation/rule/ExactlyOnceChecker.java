package synod.simulation.rule;

import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import synod.model.internal.Command;
import synod.model.internal.Result;
import synod.model.internal.SessionId;
import synod.simulation.base.Payloads;
import synod.simulation.base.SimulationFailure;
import synod.simulation.node.SimNode;
import synod.simulation.node.Watcher;
import synod.store.log.AppliedCommand;
import synod.store.log.BatchCodec;
import synod.store.log.EntryCodec;
import synod.store.log.SessionCommand;

/**
 * Records which command created each revision, according to the first replica that applied each
 * slot. Checks that a session's command takes effect only once, even if it appears in the log
 * several times. Also checks that every acknowledgement matches the log.
 */
public final class ExactlyOnceChecker implements Watcher {
  private final Map<Long, Command> byRevision = new HashMap<>();
  private final Map<Place, Long> revisions = new HashMap<>();
  private final Map<Long, Result.Applied> firstResults = new HashMap<>();
  private long knownUpTo;

  private record Place(SessionId session, long sequence) {}

  @Override
  public void applied(
      SimNode node, long firstSlot, List<byte[]> values, List<AppliedCommand> results) {
    learn(firstSlot, values, results);
  }

  /** Records that some replica applied the values of consecutive slots. */
  public void learn(long firstSlot, List<byte[]> values, List<AppliedCommand> results) {
    if (firstSlot + values.size() - 1 <= knownUpTo) {
      return;
    }
    Iterator<AppliedCommand> result = results.iterator();
    long slot = firstSlot;
    for (byte[] value : values) {
      if (!EntryCodec.isNoOp(value)) {
        for (BatchCodec.Batch batch : EntryCodec.decode(value).batches()) {
          for (SessionCommand command : batch.commands()) {
            learn(slot, command, result.next().result());
          }
        }
      }
      knownUpTo = Math.max(knownUpTo, slot++);
    }
  }

  private void learn(long slot, SessionCommand sent, Result result) {
    long revision = revisionOf(result);
    if (slot > knownUpTo && revision > 0) {
      byRevision.putIfAbsent(revision, sent.command());
      if (result instanceof Result.Applied applied) {
        firstResults.putIfAbsent(revision, applied);
      }
      Place place = new Place(sent.session(), sent.sequence());
      Long first = revisions.putIfAbsent(place, revision);
      if (first != null && first != revision) {
        throw new SimulationFailure(
            "sessions apply once",
            "command %d of session %s made revision %d and, at slot %d, %d",
            sent.sequence(),
            sent.session(),
            first,
            slot,
            revision);
      }
    }
  }

  /**
   * Returns the original result of the put or delete that created a revision, including the key's
   * previous value as read by a replica. The result of a retry lacks the previous value if that
   * value has been compacted.
   */
  public Result.Applied firstResult(long revision) {
    return firstResults.get(revision);
  }

  /** Returns the revision that a command created, or 0 if the command changed nothing. */
  private static long revisionOf(Result result) {
    if (result instanceof Result.Applied applied) {
      return applied.revision();
    }
    return result instanceof Result.Transacted done && done.changes() > 0 ? done.revision() : 0;
  }

  @Override
  public void acknowledged(Command command, Result result) {
    long revision = revisionOf(result);
    if (revision > 0 && !Payloads.same(command, byRevision.get(revision))) {
      throw new SimulationFailure(
          "acknowledged writes stay",
          "%s was acknowledged with revision %d; the log has %s there",
          Payloads.describe(command),
          revision,
          Payloads.describe(byRevision.get(revision)));
    }
  }
}
