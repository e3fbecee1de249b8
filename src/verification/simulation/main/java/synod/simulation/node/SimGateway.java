package synod.simulation.node;

import com.google.errorprone.annotations.CheckReturnValue;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.model.request.Request;
import synod.node.message.GatewayMessage;
import synod.node.replica.LocalReads;
import synod.node.runtime.ReaderThreads;
import synod.node.runtime.Step;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.paxos.Role;
import synod.simulation.base.SimulationFailure;
import synod.store.gateway.Gateway;
import synod.store.gateway.GatewayEffect;

/** One incarnation of a gateway, from its start until it stops. */
@CheckReturnValue
final class SimGateway extends SimRole {
  private static final int MAX_REQUESTS = 1_000;

  private final long incarnation;
  private final Gateway gateway;
  private final LocalReads reads;

  /** Whether a read was added or a view was published since the reads were last checked. */
  private boolean mayAnswer;

  SimGateway(SimNode node, int number) {
    super(node, Role.GATEWAY, number);
    incarnation = sim.random().nextLong(Long.MAX_VALUE);
    gateway = new Gateway(node.name(), incarnation, MAX_REQUESTS, sim.swarm().settings());
    reads =
        new LocalReads(node.context(), node.addresses(), new ReaderThreads(node::here, node::here));
  }

  void request(Request request, Consumer<Outcome> asker) {
    Request mutated =
        new Request(
            request.id(),
            sim.mutant().request(node, request.operation()),
            request.session(),
            request.timeoutMillis());
    boolean isLinearizable = mutated.operation() instanceof Operation.LinearizableRead;
    if (isLinearizable) {
      sim.watch().readBegan(node, mutated);
    }
    boolean[] isAnswered = {false};
    Consumer<Outcome> once =
        outcome -> {
          if (isAnswered[0]) {
            throw new SimulationFailure(
                "each request is answered once", "%s answered %s twice", node, request);
          }
          isAnswered[0] = true;
          if (isLinearizable && outcome instanceof Outcome.Answered answer) {
            sim.watch().readAnswered(node, mutated, answer.appliedSlot());
          }
          asker.accept(outcome);
        };
    call(() -> carryOut(gateway.request(once, mutated, node.now())));
  }

  /** Handles a message from the learner or from a reader thread. */
  void tell(GatewayMessage message) {
    call(() -> carryOut(handle(message)));
  }

  private List<GatewayEffect> handle(GatewayMessage message) {
    if (message instanceof GatewayMessage.LocalResults local) {
      return gateway.applied(local.results(), node.now());
    } else if (message instanceof GatewayMessage.ReadAnswers read) {
      return read.incarnation() == incarnation
          ? gateway.answered(read.id(), read.answers(), read.appliedSlot())
          : List.of();
    } else if (message instanceof GatewayMessage.ReadRefused refused) {
      return gateway.readRefused(refused.id(), refused.reason());
    } else if (message instanceof GatewayMessage.LearnerResumed) {
      return gateway.learnerRestarted();
    } else if (message instanceof GatewayMessage.ResultsLost) {
      return gateway.resultsLost();
    } else if (message instanceof GatewayMessage.ViewPublished) {
      mayAnswer = true;
      return List.of();
    }
    throw new IllegalStateException("no simulated fault causes " + message);
  }

  private Step carryOut(List<GatewayEffect> effects) {
    List<Effect> outgoing = new ArrayList<>();
    dispatch(effects, outgoing);
    if (mayAnswer) {
      mayAnswer = false;
      reads.answerReached(done -> dispatch(handle(done), outgoing));
    }
    return perform(outgoing);
  }

  /** Ignores the effects that exist only for metrics. */
  private void dispatch(List<GatewayEffect> effects, List<Effect> outgoing) {
    for (GatewayEffect effect : effects) {
      switch (effect) {
        case GatewayEffect.Send send -> outgoing.add(send.message());
        case GatewayEffect.Read local -> {
          Gateway.LocalRead read = local.read();
          if (read.minSlot() > 0) {
            sim.watch()
                .readConfirmed(
                    node, new Message.ReadIndexRequest(incarnation, read.id()), read.minSlot());
          }
          reads.add(read);
          mayAnswer = true;
        }
        case GatewayEffect.Reply reply -> reply.caller().accept(reply.outcome());
        case GatewayEffect.Batched _, GatewayEffect.Retransmitted _ -> {}
      }
    }
  }

  @Override
  Step receive(String from, Message message) {
    return carryOut(gateway.receive(from, (Message.ForGateway) message, node.now()));
  }

  @Override
  public void publishStatus() {}

  @Override
  public boolean wantsFlush() {
    return gateway.wantsFlush(node.now());
  }

  @Override
  public Step flush(long now) {
    return carryOut(gateway.flush(now));
  }

  @Override
  public Step tick(long now) {
    return carryOut(gateway.tick(now));
  }

  @Override
  public long wakeUpAt() {
    return gateway.wakeUpAt();
  }
}
