package synod.testsupport;

import java.util.List;
import java.util.Optional;
import synod.paxos.Ballot;
import synod.paxos.Entry;
import synod.paxos.acceptor.AcceptorLog;

/** An acceptor's log that runs a callback before each read that may block on the disk. */
public class WatchedReads implements AcceptorLog {
  private final AcceptorLog log;
  private final Runnable beforeRead;

  /**
   * @param beforeRead runs on the reading thread
   */
  public WatchedReads(AcceptorLog log, Runnable beforeRead) {
    this.log = log;
    this.beforeRead = beforeRead;
  }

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
    return log.lastSlot();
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
    beforeRead.run();
    return log.entry(slot);
  }

  @Override
  public List<Entry> entries(long from, int maxBytes) {
    beforeRead.run();
    return log.entries(from, maxBytes);
  }
}
