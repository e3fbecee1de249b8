package synod.node.role;

import static akka.actor.typed.javadsl.Behaviors.supervise;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.Receive;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.membership.MembershipView;
import synod.node.message.LearnerMessage;
import synod.node.message.RoleProtocol;
import synod.node.state.MembershipFacts;
import synod.paxos.Effect;
import synod.paxos.InvariantViolation;
import synod.paxos.Message;
import synod.paxos.Role;
import synod.paxos.learner.Learner;
import synod.storage.file.StorageFailure;
import synod.storage.log.LearnerLog;
import synod.store.WitnessState;
import synod.store.log.EntryCodec;

/**
 * The learner of a witness. It records which values are chosen and serves them to other learners,
 * but applies them only to a {@link WitnessState}, which has no keys. Work that needs the disk runs
 * on a storage thread, and later work is queued behind it.
 */
public final class WitnessActor extends RoleActor {
  /** The log is durable through a checkpoint of the given incarnation's state. */
  private record Synced(WitnessState of, WitnessState.Checkpoint checkpoint)
      implements RoleProtocol.Internal {}

  private final MembershipFacts membership;
  private final LearnerLog log;
  private final WitnessState state;
  private final LearnerFacts facts;
  private final ActorRef<RoleProtocol> self;
  private final BlockingWork work = new BlockingWork(true);
  private Learner learner;
  private boolean isSyncing;

  /** Returns the supervised actor. It is restarted after a failure, unless its state is damaged. */
  public static Behavior<LearnerMessage> create(RoleEnvironment env) {
    Behavior<LearnerMessage> actor = RoleIncarnation.create(env, Role.LEARNER, WitnessActor::new);
    actor = supervise(actor).onFailure(InvariantViolation.class, SupervisorStrategy.stop());
    actor = supervise(actor).onFailure(StorageFailure.class, SupervisorStrategy.stop());
    return supervise(actor).onFailure(Exception.class, RoleActor.RESTART);
  }

  private WitnessActor(RoleIncarnation incarnation) {
    super(incarnation);
    membership = node.membership();
    log = node.storage().learnerLog();
    facts = new LearnerFacts(node);
    self = getContext().getSelf();
    state = new WitnessState(node.storage().state());
    log.replay(state.applied(), state::apply);
    learner = newLearner();
    saved();
    work.begin();
  }

  private Learner newLearner() {
    return Learner.ofWitness(
        node.name(),
        membership.view().configuration(state.epoch()),
        EntryCodec::endsEpoch,
        node.paxos(),
        state.applied(),
        log,
        node.now());
  }

  @Override
  public Receive<RoleProtocol> createReceive() {
    return newRoleReceiveBuilder(newReceiveBuilder().onMessage(Synced.class, this::onSynced))
        .build();
  }

  @Override
  List<Effect> onPaxos(String from, Message message, long now) {
    if (message instanceof Message.Chosen notice && !notice.ballot().isBelow(learner.leader())) {
      facts.leaderHeard(now);
    }
    return work.doOrDefer(
        () -> message instanceof Message.FetchChosen,
        () -> execute(learner.receive(from, message, now)));
  }

  /** Applies the chosen values among the effects, and returns the other effects. */
  private List<Effect> execute(List<Effect> effects) {
    List<Effect> others = new ArrayList<>(effects.size());
    for (Effect effect : effects) {
      if (effect instanceof Effect.Apply values) {
        others.addAll(apply(values));
      } else {
        others.add(effect);
      }
    }
    return others;
  }

  private List<Effect> apply(Effect.Apply values) {
    long epoch = state.epoch().number();
    log.append(values.entries());
    state.apply(values.firstSlot(), values.values());
    membership.lineage(state.lineage());
    syncIfWanted();
    return state.epoch().number() > epoch
        ? execute(learner.enter(membership.view().configuration(state.epoch()), node.now()))
        : List.of();
  }

  private void syncIfWanted() {
    if (!isSyncing && state.wantsSync(log.trimmedBelow())) {
      isSyncing = true;
      Synced synced = new Synced(state, state.checkpoint());
      log.write(List.of(), () -> self.tell(synced));
    }
  }

  private Behavior<RoleProtocol> onSynced(Synced synced) {
    if (synced.of() == state) {
      work.runOrDefer(
          BlockingWork.ALWAYS,
          () -> {
            isSyncing = false;
            state.save(synced.checkpoint());
            saved();
          });
    }
    return proceed();
  }

  /** Acts on the stored state. */
  private void saved() {
    membership.reach(state.reachedEpoch());
    membership.lineage(state.lineage());
    log.releaseApplied(state.releasableBelow(), true);
    syncIfWanted();
  }

  @Override
  List<Effect> membersChanged(long now) {
    MembershipView.VoterAhead voter = membership.view().ahead();
    if (voter == null) {
      return List.of();
    }
    return work.doOrDefer(
        () ->
            voter.trimmedUpTo() > state.applied()
                || voter.epoch().number() > state.epoch().number(),
        () -> {
          if (state.skipTo(voter.trimmedUpTo(), voter.epoch())) {
            learner = newLearner();
            saved();
          }
          return execute(learner.recognize(voter.lineage().applied(), voter.lineage()::holds, now));
        });
  }

  @Override
  @Nullable Supplier<List<Effect>> takeBlocking() {
    return work.take();
  }

  @Override
  List<Effect> tick(long now) {
    log.tick();
    return work.doOrDefer(
        BlockingWork.NEVER,
        () -> {
          syncIfWanted();
          return execute(learner.tick(now));
        });
  }

  @Override
  long wakeUpAt() {
    return learner.wakeUpAt();
  }

  @Override
  void publish() {
    facts.show(learner, state.applied(), 0);
  }

  @Override
  void close() {
    log.flush();
    facts.ended();
  }
}
