package synod.node.maintenance;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import synod.logging.Log;
import synod.node.health.NodeEvent;
import synod.node.message.AcceptorMessage;
import synod.node.runtime.NodeContext;
import synod.node.runtime.NodeDispatchers;
import synod.node.runtime.RoleRef;
import synod.node.state.DiskStatus;
import synod.node.state.Publisher;
import synod.platform.concurrent.Causes;
import synod.storage.file.DiskUse;

/**
 * Measures the data directory once a second, and publishes its {@link DiskStatus}. It notifies the
 * acceptor when the space becomes low, and when it returns.
 */
public final class DiskMonitorActor extends AbstractBehavior<DiskMonitorActor.Command> {
  public static final String NAME = "disk-monitor";

  private static final Log LOG = Log.of(DiskMonitorActor.class);
  private static final Duration SPACE_INTERVAL = Duration.ofSeconds(1);

  /** The number of intervals after which a pending check of the free space is logged. */
  private static final int SLOW_CHECK_INTERVALS = 10;

  /** The actor receives only its own messages. */
  public sealed interface Command {}

  private record SpaceChecked(DiskUse use) implements Command {}

  private record SpaceCheckFailed(Throwable cause) implements Command {}

  private enum Timer implements Command {
    CHECK_SPACE
  }

  private final NodeContext node;
  private final RoleRef<AcceptorMessage> acceptor;
  private final Publisher<DiskStatus> disk;

  /** The number of intervals that the pending check has begun; 0 if none is pending. */
  private long checkAge;

  private boolean hasFailed;

  private DiskMonitorActor(
      ActorContext<Command> context,
      NodeContext node,
      RoleRef<AcceptorMessage> acceptor,
      Publisher<DiskStatus> disk) {
    super(context);
    this.node = node;
    this.acceptor = acceptor;
    this.disk = disk;
  }

  public static Behavior<Command> create(
      NodeContext node, RoleRef<AcceptorMessage> acceptor, Publisher<DiskStatus> disk) {
    return Behaviors.withTimers(
        timers -> {
          timers.startTimerWithFixedDelay(Timer.CHECK_SPACE, SPACE_INTERVAL);
          return Behaviors.setup(context -> new DiskMonitorActor(context, node, acceptor, disk));
        });
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessageEquals(Timer.CHECK_SPACE, this::onCheckSpace)
        .onMessage(SpaceChecked.class, this::onSpaceChecked)
        .onMessage(SpaceCheckFailed.class, this::onSpaceCheckFailed)
        .build();
  }

  /** At most one check is pending, because slow checks would otherwise hold all storage threads. */
  private Behavior<Command> onCheckSpace() {
    if (checkAge == 0) {
      Executor threads = getContext().getSystem().dispatchers().lookup(NodeDispatchers.STORAGE);
      getContext()
          .pipeToSelf(
              CompletableFuture.supplyAsync(this::measureDisk, threads),
              (use, failure) ->
                  failure == null ? new SpaceChecked(use) : new SpaceCheckFailed(failure));
    } else if (checkAge == SLOW_CHECK_INTERVALS) {
      LOG.warn(
          "{}: the check of the free space hangs, so its last result stays in use", node.name());
    }
    checkAge++;
    return this;
  }

  /** Runs on a storage thread. */
  private DiskUse measureDisk() {
    Optional<String> whyNoRepair = node.storage().whyNoRepair();
    disk.update(last -> new DiskStatus(last.use(), last.isLow(), whyNoRepair));
    return node.storage().diskUse();
  }

  /** The node keeps serving, because the cause may pass, as a lack of file descriptors does. */
  private Behavior<Command> onSpaceCheckFailed(SpaceCheckFailed failed) {
    if (!hasFailed) {
      LOG.warn(
          "{}: the check of the free space has failed, so its last result stays in use: {}",
          node.name(),
          Causes.message(Causes.root(failed.cause())));
    }
    hasFailed = true;
    checkAge = 0;
    return this;
  }

  private Behavior<Command> onSpaceChecked(SpaceChecked checked) {
    if (hasFailed || checkAge > SLOW_CHECK_INTERVALS) {
      LOG.info("{}: the check of the free space works again", node.name());
    }
    hasFailed = false;
    checkAge = 0;
    boolean low = checked.use().low();
    boolean wasLow = disk.get().isLow();
    disk.update(last -> new DiskStatus(checked.use(), low, last.whyNoRepair()));
    if (low != wasLow) {
      node.events().publish(new NodeEvent.SpaceChanged(node.name(), low));
      acceptor.send(new AcceptorMessage.SpaceChanged(low));
    }
    return this;
  }
}
