package synod.simulation.node;

import com.google.errorprone.annotations.CheckReturnValue;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import synod.node.message.PaxosEnvelope;
import synod.node.message.RoleProtocol;
import synod.node.role.life.RoleDriver;
import synod.node.role.life.RolePersister;
import synod.node.runtime.DrivenRole;
import synod.node.runtime.Step;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.paxos.Role;
import synod.simulation.base.SimulationFailure;

/**
 * One incarnation of a role on a simulated node, from start to stop. The production {@link
 * RoleDriver} runs it. This class supplies virtual timers, a storage thread that may be slow or
 * hang, and crashes before a write or a message.
 */
@CheckReturnValue
public abstract class SimRole implements DrivenRole {
  /** Minimum delay of a wake-up, in nanoseconds. */
  private static final long SHORTEST_WAIT = 200_000;

  /** The limit on waiting messages. It is so small that a hang of a second reaches it. */
  private static final int WAITING_BYTES = 16 << 10;

  /** No waiting message takes less heap than this. */
  private static final int MESSAGE_BYTES = 128;

  /** Unwinds the driver when the process crashes between two effects. */
  private static final class Crashed extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  final World sim;
  final SimNode node;
  final Role role;
  public final int number;

  private final RolePersister persister;
  private final RoleDriver driver;

  /** The steps that a mutant has made of the current message. */
  private List<Step> delivery;

  /** The offloaded work that has not begun; null if there is none. */
  private Supplier<List<Effect.Deferrable>> offloaded;

  /** The number of messages that the driver has kept during the current offload. */
  private int kept;

  private boolean isEnding;

  SimRole(SimNode node, Role role, int number) {
    this.sim = node.sim();
    this.node = node;
    this.role = role;
    this.number = number;
    persister =
        new RolePersister(
            node.disk(), number, written -> node.here(() -> node.written(role, written)));
    driver = new RoleDriver(this, new VirtualHost(), node::now, WAITING_BYTES);
  }

  /** Returns the role's first step. */
  Step start() {
    return Step.DONE;
  }

  abstract Step receive(String from, Message message);

  void persisted(long id) {
    throw new IllegalStateException("this role writes nothing");
  }

  /**
   * Called when the role stops while its process goes on. Offloaded work ends, but sends nothing.
   */
  void end() {
    isEnding = true;
    if (offloaded != null) {
      var unused = offloaded.get();
    }
  }

  // Messages

  /** Delivers a message that a mutant has made up, which the rules must not see. */
  public final void deliver(String from, Message message) {
    call(() -> throughMutant(from, message));
  }

  /** Delivers a message from a role. */
  final void arrived(String from, Message message) {
    arrived(PaxosEnvelope.of(role, from, message), () -> handle(from, message));
  }

  /** Delivers a message that the driver may drop if the role is blocked. */
  final void arrived(RoleProtocol message, Supplier<Step> handler) {
    int before = driver.waitingMessages();
    turn(() -> driver.receive(sim.mutant().asQueued(message), handler));
    kept += driver.waitingMessages() - before;
    if (kept > WAITING_BYTES / MESSAGE_BYTES) {
      throw new SimulationFailure(
          "waiting messages are bounded", "%s %s keeps %d", node, role.label(), kept);
    }
  }

  final Step handle(String from, Message message) {
    sim.watch().received(node, role, from, message);
    return throughMutant(from, message);
  }

  private Step throughMutant(String from, Message message) {
    delivery = new ArrayList<>();
    sim.mutant()
        .deliver(
            node, role, from, message, (sender, changed) -> delivery.add(receive(sender, changed)));
    return new Step.InOrder(delivery);
  }

  /** Lets a mutant answer the current message in place of the core. */
  public final void execute(List<Effect> decided) {
    delivery.add(perform(decided));
  }

  final void call(Supplier<Step> work) {
    turn(() -> driver.call(work));
  }

  private void turn(Runnable action) {
    try {
      if (node.instance(role) == this) {
        action.run();
        node.noticeFacts();
      }
    } catch (Crashed expected) {
      // The rest of the turn is lost with the process.
    }
  }

  // Effects

  /** Shows a core's decision to the mutant and to the rules, and starts its writes. */
  final Step perform(List<Effect> decided) {
    List<Effect> effects = sim.mutant().effects(node, role, decided);
    sim.watch().returned(node, effects);
    if (!isEnding && effects.stream().anyMatch(Effect.Persist.class::isInstance)) {
      crashIfDue();
    }
    return Step.send(persister.write(effects));
  }

  private void crashIfDue() {
    if (node.instance(role) != this || node.crashesBeforeNextEffect()) {
      throw new Crashed();
    }
  }

  public final boolean isWriting() {
    return persister.isWriting();
  }

  /** Called when a write of this or an earlier incarnation is durable. */
  final void written(RolePersister.Written written) {
    if (persister.isOwn(written) || sim.mutant().mixesIncarnations()) {
      call(
          () -> {
            persisted(written.id());
            Step replies = Step.send(persister.release(written));
            sim.mutant().written(node);
            return replies;
          });
    }
  }

  private final class VirtualHost implements RoleDriver.Host {
    private final long moment = sim.swarm().settings().heartbeatInterval().toNanos() / 1000;
    private int wakeUps;

    @Override
    public void send(Effect.Deferrable effect) {
      crashIfDue();
      if (effect instanceof Effect.Send send) {
        node.send(send);
      } else if (effect instanceof Effect.Publish publish) {
        sim.published(node, publish.event());
      }
      if (node.instance(role) != SimRole.this) {
        throw new Crashed(); // a script has reacted to the effect
      }
    }

    @Override
    public void scheduleFlush() {
      later(moment, driver::onFlush);
    }

    @Override
    public void scheduleWakeUp(long due) {
      int planned = ++wakeUps;
      later(
          Math.max(SHORTEST_WAIT, node.untilLocal(due)),
          () -> {
            if (planned == wakeUps) {
              driver.onWakeUp();
            }
          });
    }

    /** The thread may be held up both before the work and after it. */
    @Override
    public void offload(Supplier<List<Effect.Deferrable>> work) {
      sim.watch().offloaded(node, role);
      offloaded = work;
      kept = 0;
      afterDisk(
          () -> {
            offloaded = null;
            List<Effect.Deferrable> effects = work.get();
            afterDisk(() -> driver.onReturned(effects));
          });
    }

    private void afterDisk(Runnable action) {
      long delay = sim.random().nextInt(16) == 0 ? sim.diskLatency() : moment / 2;
      node.afterStorageWait(delay, () -> turn(action));
    }

    private void later(long delay, Runnable action) {
      node.later(delay, () -> turn(action));
    }
  }
}
