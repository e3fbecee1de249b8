package synod.teaching.sandbox;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.paxos.Ballot;
import synod.paxos.Configuration;
import synod.paxos.DurableRecord;
import synod.paxos.Effect;
import synod.paxos.Entry;
import synod.paxos.Message;
import synod.paxos.acceptor.GatedAcceptor;
import synod.paxos.acceptor.MemoryAcceptorLog;

/** Wraps the production acceptor with an in-memory disk, and optionally makes it break a rule. */
final class SandboxAcceptor {
  private final String name;
  private Configuration configuration;
  private final @Nullable Rule broken;
  private MemoryAcceptorLog disk = new MemoryAcceptorLog();
  private GatedAcceptor core;
  private boolean hasVote = true;

  /**
   * Creates an acceptor that breaks the given rule, or obeys all rules if {@code broken} is null.
   */
  SandboxAcceptor(String name, Configuration configuration, @Nullable Rule broken) {
    this.name = name;
    this.configuration = configuration;
    this.broken = broken;
    begin();
  }

  void enter(Configuration epoch) {
    configuration = epoch;
    begin();
  }

  private void begin() {
    core = new GatedAcceptor(name, configuration, hasVote, Sandbox.SETTINGS, disk, 0);
  }

  void restart() {
    if (broken == Rule.MEMORY) {
      disk = new MemoryAcceptorLog();
    }
    begin();
  }

  /** Restarts with an empty disk, which has no vote unless the rule of memory is broken. */
  void wipe() {
    disk = new MemoryAcceptorLog();
    hasVote = broken == Rule.MEMORY;
    begin();
  }

  /** Lets a wiped acceptor answer. This is safe only for a proposer that asks all acceptors. */
  void admit() {
    if (!hasVote) {
      hasVote = true;
      begin();
    }
  }

  boolean hasVote() {
    return hasVote;
  }

  Ballot promised() {
    return core.promised();
  }

  /** The highest ballot that this acceptor remembers. */
  Ballot highest() {
    return accepted().stream()
        .map(Entry::ballot)
        .reduce(promised(), (one, other) -> one.isBelow(other) ? other : one);
  }

  List<Entry> accepted() {
    return disk.entries(1, Integer.MAX_VALUE);
  }

  /** Handles a prepare or an accept, and returns the responses. */
  List<Message.ForProposer> receive(String from, Message.ForAcceptor message) {
    if (broken == Rule.PROMISE
        && message instanceof Message.Accept accept
        && accept.ballot().isBelow(promised())
        && disk.entry(accept.slot()).isEmpty()) {
      disk.write(List.of(new DurableRecord.Promised(Ballot.NONE)));
      begin();
    }
    List<Message.ForProposer> answers = new ArrayList<>();
    execute(core.receive(from, message, 0), answers);
    return answers;
  }

  private void execute(List<? extends Effect> effects, List<Message.ForProposer> answers) {
    for (Effect effect : effects) {
      if (effect instanceof Effect.Persist write) {
        disk.write(write.records());
        core.persisted(write.id());
        execute(write.release(), answers);
      } else if (effect instanceof Effect.ToProposer send) {
        answers.add(send.message());
      }
    }
  }
}
