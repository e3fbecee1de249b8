package synod.cli.sandbox;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import synod.paxos.Ballot;
import synod.paxos.DurableRecord;
import synod.paxos.Entry;
import synod.paxos.acceptor.AcceptorLog;

/** An in-memory replacement for an acceptor's disk. */
final class MemoryLog implements AcceptorLog {
  private final TreeMap<Long, Entry> entries = new TreeMap<>();
  private Ballot promised = Ballot.NONE;

  void write(DurableRecord record) {
    if (record instanceof DurableRecord.Promised raised) {
      promised = raised.ballot();
    } else if (record instanceof DurableRecord.Accepted accepted) {
      entries.put(accepted.entry().slot(), accepted.entry());
    } else {
      throw new IllegalArgumentException("not written by acceptors of the sandbox: " + record);
    }
  }

  void forgetPromise() {
    promised = Ballot.NONE;
  }

  @Override
  public Ballot promised() {
    return promised;
  }

  @Override
  public long trimmedBelow() {
    return 1;
  }

  @Override
  public long lastSlot() {
    return entries.isEmpty() ? 0 : entries.lastKey();
  }

  @Override
  public Optional<Entry> entry(long slot) {
    return Optional.ofNullable(entries.get(slot));
  }

  @Override
  public List<Entry> entries(long from, int maxBytes) {
    return List.copyOf(entries.tailMap(from, true).values());
  }
}
