package synod.simulation.node;

import com.google.errorprone.annotations.CheckReturnValue;
import java.util.List;
import java.util.function.Function;
import synod.node.role.ProposerActor;
import synod.node.runtime.Step;
import synod.paxos.Ballot;
import synod.paxos.Configuration;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.paxos.Role;
import synod.paxos.proposer.Proposer;
import synod.store.log.LogClock;

/** One incarnation of a proposer, from its start until it stops. */
@CheckReturnValue
public final class SimProposer extends SimRole {
  private final Proposer proposer;
  private Configuration known;

  SimProposer(SimNode node, int number) {
    super(node, Role.PROPOSER, number);
    known = node.configuration();
    long round = sim.mutant().roundFound(node, node.disk().round());
    proposer =
        new Proposer(
            node.name(),
            node.incarnation(),
            round,
            node.configuration(),
            sim.swarm().settings(),
            this::newEncoder,
            sim.mutant().values(node),
            bound -> sim.random().nextLong(bound),
            node.now());
    proposer.setWitnesses(acceptor -> sim.mutant().witnesses(node.view().witnesses(acceptor)));
    if (ProposerActor.campaignsEarly(node.name(), round, known)) {
      proposer.start(node.now());
    }
  }

  private Function<List<byte[]>, byte[]> newEncoder() {
    long author = node.incarnation() + node.now(); // The incarnation is random.
    LogClock clock =
        new LogClock(
            node::logTime,
            () -> sim.mutant().leases(node),
            () -> node.view().incarnationSum(),
            () -> proposer.clock().read(node.now()),
            author);
    sim.watch().termBegan(node);
    return sim.mutant()
        .clock(node, clock::entry)
        .andThen(
            entry -> {
              sim.watch().created(node, ballot(), entry);
              return entry;
            });
  }

  @Override
  public void publishStatus() {
    node.facts().leader(proposer.leader());
  }

  /** The length of the running election timer, in nanoseconds; 0 for a leader. */
  public long electionTimeout() {
    return proposer.electionTimer().map(timer -> timer.deadline() - timer.since()).orElse(0L);
  }

  boolean leads() {
    return proposer.phase() == Proposer.Phase.LEADING;
  }

  /** Whether this proposer is the leader of an epoch that precedes the epoch of {@code next}. */
  public boolean leadsBefore(Configuration next) {
    return leads() && ballot().epoch() < next.epoch();
  }

  /**
   * Returns the latest configuration that this proposer has received. The node may already know a
   * later configuration.
   */
  public Configuration configuration() {
    return known;
  }

  public Ballot ballot() {
    return proposer.ballot();
  }

  public int slotsInFlight() {
    return proposer.slotsInFlight();
  }

  /** Announces that this proposer is stopping. */
  @Override
  void end() {
    proposer.stop().forEach(effect -> node.send((Effect.Send) effect));
  }

  void transferLeadership() {
    call(() -> perform(proposer.transferLeadership(node.now())));
  }

  @Override
  Step receive(String from, Message message) {
    if (message instanceof Message.Progress progress
        && progress.configuration() != null
        && progress.configuration().epoch() > known.epoch()) {
      known = progress.configuration();
    }
    return perform(proposer.receive(from, (Message.ForProposer) message, node.now()));
  }

  @Override
  public boolean wantsFlush() {
    return proposer.wantsFlush();
  }

  @Override
  public Step flush(long now) {
    return perform(proposer.flush(now));
  }

  @Override
  public Step tick(long now) {
    return perform(proposer.tick(now));
  }

  @Override
  public long wakeUpAt() {
    return proposer.wakeUpAt();
  }

  @Override
  void persisted(long id) {
    proposer.persisted(id);
  }
}
