package synod.actorkit;

import java.util.Collections;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import synod.membership.NodeRecord;
import synod.paxos.Ballot;
import synod.paxos.DurableRecord;
import synod.paxos.Entry;
import synod.paxos.acceptor.AcceptorLog;
import synod.storage.MemoryStorage;

/** A disk from which a test can take the acceptor's promise or votes while the acceptor is down. */
final class ForgetfulStorage extends MemoryStorage {
  /** These entries are hidden instead of deleted, because the learner shares the log. */
  private final Set<Entry> forgotten = Collections.newSetFromMap(new IdentityHashMap<>());

  private final AcceptorLog log;

  ForgetfulStorage(NodeRecord membership, Executor completions) {
    super(membership, completions);
    log = super.acceptorLog();
  }

  /** Lowers the promise to the ballot of the latest vote, which implies a promise of its own. */
  void forgetPromise() {
    Ballot voted =
        votes(1).stream().map(Entry::ballot).max(Comparator.naturalOrder()).orElse(Ballot.NONE);
    write(List.of(new DurableRecord.Promised(voted)), () -> {});
  }

  void forgetVotes() {
    forgotten.addAll(votes(1));
  }

  private List<Entry> votes(long from) {
    return log.entries(from, Integer.MAX_VALUE).stream()
        .filter(vote -> !forgotten.contains(vote))
        .toList();
  }

  @Override
  public AcceptorLog acceptorLog() {
    return new Remembered();
  }

  private final class Remembered implements AcceptorLog {
    @Override
    public Ballot promised() {
      return log.promised();
    }

    @Override
    public long trimmedBelow() {
      return log.trimmedBelow();
    }

    @Override
    public long discardedBelow() {
      return log.discardedBelow();
    }

    @Override
    public long lastSlot() {
      return votes(1).stream().mapToLong(Entry::slot).max().orElse(0);
    }

    @Override
    public long chosenUpTo() {
      return log.chosenUpTo();
    }

    @Override
    public long learnedUpTo() {
      return log.learnedUpTo();
    }

    @Override
    public Optional<Entry> entry(long slot) {
      return log.entry(slot).filter(vote -> !forgotten.contains(vote));
    }

    @Override
    public List<Entry> entries(long from, int maxBytes) {
      List<Entry> votes = votes(from);
      int count = 0;
      for (long bytes = 0; count < votes.size() && (count == 0 || bytes < maxBytes); count++) {
        bytes += votes.get(count).value().length;
      }
      return votes.subList(0, count);
    }
  }
}
