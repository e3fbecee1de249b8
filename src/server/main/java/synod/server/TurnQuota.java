package synod.server;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Spreads tasks that become ready together over several turns of the event loop. Thousands of
 * requests can get their outcomes in one turn, and building all their responses at once would delay
 * heartbeats. Confined to the event loop.
 *
 * <p>Invariant: between two polls of the network, the tasks take at most {@link #UNITS} units, plus
 * one task. The quota is renewed only when it is used up, so most turns need no timer.
 */
final class TurnQuota {
  /** A unit is the work for a small response, or for one step of a transaction. */
  static final int UNITS = 256;

  private final EventLoop loop;
  private final Queue<Task> waiting = new ArrayDeque<>();
  private int spent;

  private record Task(int units, Runnable work) {}

  TurnQuota(EventLoop loop) {
    this.loop = loop;
  }

  /** Runs a task at once, or in a later turn if the quota is used up. The task must not throw. */
  void execute(int units, Runnable work) {
    if (spent >= UNITS) {
      waiting.add(new Task(units, work));
      return;
    }
    spent += units;
    if (spent >= UNITS) {
      loop.after(Duration.ZERO, this::renew);
    }
    work.run();
  }

  private void renew() {
    spent = 0;
    while (spent < UNITS && !waiting.isEmpty()) {
      Task next = waiting.remove();
      execute(next.units, next.work);
    }
  }
}
