package synod.node.role.life;

import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import synod.logging.Log;
import synod.logging.StoryEvent;
import synod.paxos.Ballot;
import synod.paxos.Effect;
import synod.paxos.Entry;
import synod.paxos.Message;
import synod.paxos.ProtocolEvent;
import synod.store.log.Descriptions;
import synod.store.log.EntryCodec;

/**
 * Logs one line for each step that a role takes for a client's write or in an election. Nothing is
 * decoded while the logger is off. An instance belongs to one actor.
 */
final class StepLogger {
  private static final Log LOG = Log.of(Log.VERBOSE + ".paxos");

  private final String node;

  // The latest proposal. A leader sends it to every acceptor, and may repeat earlier ones.
  private Ballot ballot = Ballot.NONE;
  private long slot;

  /** The ballot of the latest promise. A proposer repeats its request if the answer is late. */
  private Ballot promised = Ballot.NONE;

  /** The ID of the latest batch that the gateway has sent. */
  private long submitted = -1;

  /** The writes of the slot that has just been chosen, since the event that follows lacks them. */
  private Optional<String> chosen = Optional.empty();

  StepLogger(String node) {
    this.node = node;
  }

  void log(Effect effect) {
    if (!LOG.isDebugEnabled()) {
      return;
    }
    if (effect instanceof Effect.Send send) {
      sent(send.node(), send.message());
    } else if (effect instanceof Effect.Publish publish) {
      published(publish.event());
    }
  }

  private void sent(String to, Message message) {
    if (message instanceof Message.Accept accept
        && (accept.slot() > slot || !accept.ballot().equals(ballot))) {
      ballot = accept.ballot();
      slot = accept.slot();
      Descriptions.writes(accept.value())
          .ifPresent(
              text -> LOG.debug("{} proposes {} in slot {} at {}", node, text, slot, ballot));
    } else if (message instanceof Message.Promise promise) {
      LOG.debug(
          "{} promises {}{} and reports {}",
          node,
          promise.ballot(),
          promise.ballot().equals(promised) ? " again" : "",
          promise.entries().isEmpty()
              ? "no vote from slot " + promise.from() + " on"
              : Descriptions.list(promise.entries(), StepLogger::vote));
      promised = promise.ballot();
    } else if (message instanceof Message.ChosenHere notice) {
      chosen = Descriptions.writes(notice.value());
    } else if (message instanceof Message.Submit batch) {
      String remark = batch.id() > submitted ? "" : " again; it takes effect only once";
      submitted = Math.max(submitted, batch.id());
      Descriptions.writes(EntryCodec.encode(0, List.of(batch.commands())))
          .ifPresent(
              text ->
                  LOG.debug(
                      "{} forwards {} to {}{}",
                      node,
                      text,
                      to.equals(node) ? "its own proposer" : "the leader " + to,
                      remark));
    }
  }

  private void published(ProtocolEvent event) {
    if (event instanceof ProtocolEvent.EntryAccepted vote) {
      Entry entry = vote.entry();
      Descriptions.writes(entry.value())
          .ifPresent(
              text ->
                  LOG.debug(
                      "{} accepts {} in slot {} at {}", node, text, entry.slot(), entry.ballot()));
    } else if (event instanceof ProtocolEvent.SlotChosen choice && chosen.isPresent()) {
      LOG.debug(
          StoryEvent.CHOSEN.format(),
          node,
          chosen.get(),
          choice.slot(),
          choice.ballot(),
          "by " + String.join(", ", new TreeSet<>(choice.acceptedBy())));
      chosen = Optional.empty();
    } else if (event instanceof ProtocolEvent.VotesCounted counted
        && !counted.entry().ballot().proposer().equals(node)) {
      // On the leader's node, the proposer reports the slot.
      Entry entry = counted.entry();
      Descriptions.writes(entry.value())
          .ifPresent(
              text ->
                  LOG.debug(StoryEvent.COUNTED.format(), node, text, entry.slot(), entry.ballot()));
    } else if (event instanceof ProtocolEvent.BallotRejected rejected) {
      LOG.debug(
          "{} rejects {}, because it has promised {}",
          node,
          rejected.ballot(),
          rejected.promised());
    }
  }

  private static String vote(Entry entry) {
    return "a vote for "
        + Descriptions.entry(entry.value())
        + " in slot "
        + entry.slot()
        + " at "
        + entry.ballot();
  }
}
