package synod.benchmarks.load;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** A driver whose operations complete only when the test completes them. */
public final class HeldDriver implements Driver {
  private final Deque<Reply> held = new ArrayDeque<>();
  private final List<KeyAccess> sent = new ArrayList<>();

  @Override
  public synchronized void send(KeyAccess operation, Reply reply) {
    sent.add(operation);
    held.add(reply);
  }

  /** All operations sent so far, in order, including retries. */
  public synchronized List<KeyAccess> sent() {
    return List.copyOf(sent);
  }

  public synchronized int inFlight() {
    return held.size();
  }

  private synchronized Reply take() {
    return held.remove();
  }

  public void succeedOne() {
    take().succeeded();
  }

  public void failOne(String why) {
    take().failed(why);
  }

  @Override
  public void close() {}
}
