package synod.simulation.node;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import synod.membership.Address;
import synod.membership.BootstrapResult;
import synod.membership.ChangeRequest;
import synod.membership.ChangeResult;
import synod.membership.LocalState;
import synod.membership.Members;
import synod.membership.Membership;
import synod.membership.MembershipEffect;
import synod.membership.MembershipSettings;
import synod.membership.MembershipView;
import synod.membership.PeerReport;
import synod.model.internal.Command;
import synod.node.advice.ChangeAdvice;
import synod.node.state.Publisher;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.simulation.base.SimulationFailure;
import synod.simulation.base.Swarm;
import synod.store.Epoch;
import synod.store.log.BatchCodec;
import synod.store.log.EntryCodec;
import synod.store.log.SessionCommand;

/** The membership core of one process, driven as {@code MembershipActor} drives it. */
public final class SimMembership implements ReportLinks.Listener {
  /** How long after its timeout a change may be answered. The core checks it at each tick. */
  private static final long ANSWER_MARGIN = 200 * Swarm.MILLI;

  private final World sim;
  private final SimNode node;
  private final Membership core;
  private final Map<Long, Asked> changes = new HashMap<>();

  private final Map<Long, Consumer<BootstrapResult>> bootstraps = new HashMap<>();
  final ReportLinks links;
  final Publisher<MembershipView> published;
  private long requests;
  private long timerDue = Long.MAX_VALUE;
  private boolean isTickPlanned;

  /** The state of the roles that the core sees while it lags; otherwise null. */
  private LocalState frozen;

  private record Asked(ChangeRequest request, Consumer<ChangeResult> asker) {}

  SimMembership(SimNode node) {
    this.sim = node.sim();
    this.node = node;
    MembershipSettings settings = settings();

    core =
        new Membership(
            settings,
            sim.mutant().recordFound(node.disk().membership()),
            node.incarnation(),
            node.now(),
            () -> "cluster of " + node.disk().newId(),
            this::drawId);
    published = new Publisher<>(core.view());
    links = new ReportLinks(node, this);
  }

  public MembershipView view() {
    return published.get();
  }

  private MembershipSettings settings() {
    return sim.mutant().settings(node, sim.operator().settings(node));
  }

  private String drawId() {
    String id = node.disk().newId();
    sim.watch().drewId(node, id);
    return id;
  }

  private LocalState local() {
    return sim.mutant().local(frozen != null ? frozen : node.facts().local());
  }

  /**
   * Sets whether the roles' progress is hidden from the core, so that the view lags behind them.
   */
  public void setLagging(boolean lags) {
    frozen = lags ? node.facts().local() : null;
  }

  /** Reads the configuration again. */
  public void reconfigure() {
    core.configure(settings());
    planTick();
  }

  /** Starts an operator's change, and checks that it is answered by its timeout. */
  public void change(ChangeRequest request, Consumer<ChangeResult> asker) {
    long id = ++requests;
    changes.put(id, new Asked(request, asker));
    Runnable check =
        () -> {
          if (changes.containsKey(id)) {
            throw new SimulationFailure(
                "every wait has a deadline", "%s ignores %s", node, request);
          }
        };
    node.later(
        node.untilLocal(node.now() + request.timeout().toNanos()),
        () -> node.later(ANSWER_MARGIN, () -> node.here(check)));
    perform(core.change(id, request, local(), node.now()));
  }

  /** States that the cluster has never run. */
  public void bootstrap(Duration timeout, Consumer<BootstrapResult> asker) {
    bootstraps.put(++requests, asker);
    perform(core.bootstrap(requests, timeout, local(), node.now()));
  }

  @Override
  public void received(Address from, PeerReport report) {
    sim.trace().add(7, node.index() * 100L + report.state().ordinal());
    PeerReport heard = sim.mutant().heard(node, report);
    perform(
        core.received(sim.mutant().heardFrom(node, from, report), heard, this::local, node.now()));
  }

  @Override
  public void called(Address from) {
    core.peerConnected(from);
  }

  @Override
  public void disconnected(Address from) {
    core.disconnected(from);
    tick();
  }

  /** Lets the core see the current facts soon. */
  void planTick() {
    if (!isTickPlanned) {
      isTickPlanned = true;
      node.here(
          () -> {
            isTickPlanned = false;
            tick();
          });
    }
  }

  private void tick() {
    perform(core.tick(local(), node.now()));
  }

  private void perform(List<MembershipEffect> effects) {
    long due = core.wakeUpAt();
    if (due < timerDue) {
      timerDue = due;
      node.later(
          Math.max(Swarm.MILLI, node.untilLocal(due)),
          () -> {
            if (timerDue == due) {
              timerDue = Long.MAX_VALUE;
              tick();
            }
          });
    }
    MembershipView before = view();
    MembershipView view = core.view();
    published.publish(view);
    links.contact(view.contacts());
    if (sim.trace().isReadable() && !view.state().equals(before.state())) {
      sim.trace()
          .say("%s  is %s with %s in epoch %d", node, view.state(), node.disk().id(), node.epoch());
    }
    if (view.state().kind() != before.state().kind()) {
      sim.watch().changedState(node, before.state().kind(), view.state().kind());
    }
    sim.operator().followAdvice(before.state(), view.state());
    if (view.differsForRoles(before)) {
      node.here(node::membershipChanged);
    }
    for (MembershipEffect effect : sim.mutant().decided(node, effects)) {
      if (node.membership() != this || node.crashesBeforeNextEffect()) {
        return;
      }
      execute(effect);
    }
  }

  private void execute(MembershipEffect effect) {
    switch (effect) {
      case MembershipEffect.Publish publish -> links.publish(publish.report());
      case MembershipEffect.Save save -> {
        node.later(
            sim.diskLatency(),
            () -> {
              node.disk().save(save.nodeRecord());
              node.here(() -> perform(core.saved(local(), node.now())));
            });
      }
      case MembershipEffect.Submit submit -> submit(submit);
      case MembershipEffect.Discard discard -> {
        sim.trace().say("%s  moves its data aside: %s", node, discard.reason());
        sim.watch().discarding(node);
        node.crash();
        node.disk().replace(discard.next());
      }
      case MembershipEffect.Changed changed -> {
        ChangeResult result = changed.result();
        String why = result.reason().isPresent() ? ChangeAdvice.of(result) : "";
        sim.trace().say("%s  answers %s %s", node, result.status(), why);
        changes.remove(changed.request()).asker().accept(result);
      }
      case MembershipEffect.Bootstrapped ended -> {
        sim.trace().say("%s  answers %s", node, ChangeAdvice.of(ended.result(), node.name()));
        bootstraps.remove(ended.request()).accept(ended.result());
      }
      case MembershipEffect.Polled _ -> {}
    }
  }

  private void submit(MembershipEffect.Submit submit) {
    Members next = proposed(submit);
    if (sim.trace().isReadable()) {
      List<String> nodes =
          next.nodes().stream().map(member -> member.name() + " " + member.kind().label()).toList();
      sim.trace()
          .say(
              "%s  submits epoch %d of %s, %s, %s",
              node, next.epoch(), nodes, next.quorums(), next.voterDisks());
    }
    if (changes.values().stream()
        .noneMatch(asked -> asked.request().nodes().equals(next.nodes()))) {
      sim.watch().decided(node, next);
    }
    if (sim.admitsChange(node, next)) {
      node.send(new Effect.ToProposer(submit.leader(), submit.message()));
    }
  }

  /** Returns the members that an effect submits. */
  public static Members proposed(MembershipEffect.Submit submit) {
    BatchCodec.Batch batch =
        EntryCodec.decode(EntryCodec.encode(0, List.of(submit.message().commands())))
            .batches()
            .get(0);
    Command.ChangeMembers change = (Command.ChangeMembers) batch.commands().get(0).command();
    return Members.of(new Epoch(change.expectedEpoch() + 1, 0, change.members()));
  }

  /** Returns the message that submits the members of the next epoch. */
  public static Message.Submit submission(Members next, long incarnation, long id) {
    Command change = new Command.ChangeMembers(next.epoch() - 1, next.toEpoch().members());
    return new Message.Submit(
        incarnation,
        id,
        BatchCodec.encode(incarnation, "", List.of(new SessionCommand(0, null, 0, 0, change))));
  }
}
