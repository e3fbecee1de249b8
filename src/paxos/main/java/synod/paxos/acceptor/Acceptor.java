package synod.paxos.acceptor;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import synod.paxos.Ballot;
import synod.paxos.Configuration;
import synod.paxos.DurableRecord;
import synod.paxos.Effect;
import synod.paxos.Entry;
import synod.paxos.Invariant;
import synod.paxos.Message;
import synod.paxos.PaxosSettings;
import synod.paxos.ProtocolEvent;
import synod.paxos.Role;

/**
 * The acceptor ("Paxos Made Simple" §2.2), for all slots at once.
 *
 * <p>Guarantees: it promises and accepts nothing below its promise; no promise and no vote is sent
 * before it is durable; a promise reports every entry accepted from the requested slot on, except
 * those trimmed. It trims only entries that are chosen and whose effect is durable in the learners'
 * state on enough acceptor nodes that every phase-1 quorum includes one of them. Belongs to one
 * thread at a time; time is passed in, as nanoseconds of any monotonic clock.
 *
 * <p>It answers ballots of one epoch: the one that its node has come to, if that admits this disk.
 * Not those of later ones: whoever counts on its promise for an epoch counts on its node to hold
 * the log before that epoch, even if nobody else is left who does.
 */
public final class Acceptor {
  private final String node;
  private final boolean hasLearner;
  private final PaxosSettings settings;
  private final AcceptorLog log;
  private final LogOverlay entries;

  /** Invariant: never goes back; null until the node has said which one it has come to. */
  private Configuration configuration;

  /** Whether the configuration admits this disk. */
  private boolean admitted;

  /** The highest prepare of a later epoch, to be answered there; null if there is none. */
  private Message.Prepare early;

  /** Invariant: never goes back; at least the ballot of every entry accepted. */
  private Ballot promised;

  /**
   * Invariant: never goes back; never below what is durable of it. Every slot below is chosen,
   * which stays true if a crash loses a trim in flight.
   */
  private long trimmedBelow;

  /**
   * The highest durable slot that each configured acceptor node's learner has reported to this
   * incarnation. A learner that has lost its disk since then still counts: its node's acceptor has
   * lost its data as well and votes no more.
   */
  private final Map<String, Long> durable = new TreeMap<>();

  private long lastWrite;

  /**
   * Invariant: counts every vote and promise, first or repeated, that isn't durable yet. A message
   * that there is no room for is ignored, as if it had been lost.
   */
  private final PendingBytes pendingBytes = new PendingBytes();

  /** When this acceptor last heard a leader, or a candidate that makes progress with phase 1. */
  private long leaderHeardAt;

  /** The proposers that ask whether it misses the leader, with their latest question. */
  private final Map<String, Message.PreCampaign> questions = new TreeMap<>();

  private boolean lowSpace;

  /**
   * @param hasLearner whether this node runs a learner, which is then told of every entry accepted
   * @param log the acceptor's stable storage; every write of earlier incarnations has completed
   */
  public Acceptor(
      String node, boolean hasLearner, PaxosSettings settings, AcceptorLog log, long now) {
    this.node = node;
    this.hasLearner = hasLearner;
    this.settings = settings;
    this.log = log;
    this.promised = log.promised();
    this.trimmedBelow = log.trimmedBelow();
    this.entries = new LogOverlay(log, Math.max(log.lastSlot(), trimmedBelow - 1));
    // A restarted acceptor can't know when it last heard the leader: it must not help to depose a
    // healthy one.
    this.leaderHeardAt = now;
  }

  /**
   * The node has come to an epoch: all that was chosen before it is applied here, and durable.
   * Until the first call the acceptor answers no ballot.
   *
   * <p>If the node's state was lost, it may be behind the acceptor's promise. Then the acceptor is
   * silent until the node is as far again.
   *
   * @param isAdmitted whether the configuration {@linkplain Configuration#admits admits} this disk
   * @return a prepare that came too early, to be received now as if its proposer had just sent it
   */
  public Optional<Message.Prepare> enter(Configuration next, boolean isAdmitted) {
    Invariant.check(
        configuration == null || next.epoch() >= configuration.epoch(),
        "back to epoch %d",
        next.epoch());
    configuration = next;
    admitted = isAdmitted && next.epoch() >= promised.epoch();
    if (early == null || early.ballot().epoch() > next.epoch()) {
      return Optional.empty();
    }
    Message.Prepare kept = early;
    early = null;
    return Optional.of(kept);
  }

  public Ballot promised() {
    return promised;
  }

  /** Every slot below is chosen, and its entry is or will be deleted. */
  public long trimmedBelow() {
    return trimmedBelow;
  }

  /** The highest slot accepted, durably or not yet; 0 if there is none. */
  public long lastSlot() {
    return entries.lastSlot();
  }

  /** While space is low, new accepts go unanswered; everything else goes on. */
  public void setLowSpace(boolean low) {
    lowSpace = low;
  }

  /** All writes up to this {@link Effect.Persist#id()} are durable. */
  public void persisted(long id) {
    pendingBytes.persisted(id);
    entries.persisted(id);
  }

  /**
   * Whether {@link #receive} may read the log for this message, and so block on the disk. In the
   * common case, an accept of a new slot, it doesn't.
   */
  public boolean readsLog(Message message) {
    return message instanceof Message.Prepare
        || message instanceof Message.FetchAccepted
        || message instanceof Message.Accept accept && entries.mustReadLog(accept.slot());
  }

  /**
   * Handles a message from a role of the named node. Call {@link #flush} when no more are at hand.
   * Throws if it is meant for another role.
   */
  public List<Effect> receive(String from, Message message, long now) {
    List<Effect> effects = new ArrayList<>();
    if (message instanceof Message.Accept accept) {
      if (answers(accept.ballot())) {
        accept(from, accept, effects);
      }
    } else if (message instanceof Message.Prepare prepare) {
      if (answers(prepare.ballot())) {
        prepare(from, prepare, now, effects);
      } else if (isAhead(prepare.ballot())) {
        keep(prepare, effects);
      }
    } else if (message instanceof Message.Heartbeat heartbeat) {
      heartbeat(from, heartbeat, now, effects);
    } else if (message instanceof Message.PreCampaign question) {
      questions.put(from, question);
    } else if (message instanceof Message.FetchAccepted fetch) {
      List<Entry> durable = log.entries(fetch.from(), settings.partBytes());
      effects.add(new Effect.Send(from, Role.LEARNER, new Message.AcceptedEntries(durable)));
    } else if (message instanceof Message.Durable report) {
      durable(from, report, effects);
    } else {
      throw new IllegalArgumentException("not for an acceptor: " + message);
    }
    return effects;
  }

  private boolean answers(Ballot ballot) {
    return admitted && ballot.epoch() == configuration.epoch();
  }

  /** Whether a ballot belongs to an epoch that this node hasn't come to. */
  private boolean isAhead(Ballot ballot) {
    return configuration == null || ballot.epoch() > configuration.epoch();
  }

  /** Its proposer's node has applied every slot below the first one that it asks about. */
  private void keep(Message.Prepare prepare, List<Effect> effects) {
    if (early == null || !prepare.ballot().isBelow(early.ballot())) {
      early = prepare;
    }
    if (hasLearner) {
      Message progress = new Message.Progress(prepare.from(), 0);
      effects.add(new Effect.Send(node, Role.LEARNER, progress));
    }
  }

  /** Whether {@link #flush} would do something. */
  public boolean wantsFlush() {
    return !questions.isEmpty();
  }

  /**
   * Tells those who asked whether it misses the leader. Not before all messages at hand are read:
   * after a pause of this node, the leader's heartbeats may be among them.
   */
  public List<Effect> flush(long now) {
    boolean misses = now - leaderHeardAt >= settings.electionTimeoutMin().toNanos();
    List<Effect> answers = new ArrayList<>();
    questions.forEach(
        (from, question) ->
            answers.add(
                toProposer(
                    from, new Message.PreCampaignReply(question.nonce(), misses, promised))));
    questions.clear();
    return answers;
  }

  /**
   * Reports of a later epoch don't count yet: else this acceptor could trim the value that ends its
   * own, and candidates would take the slots behind that for this epoch's.
   */
  private void durable(String learner, Message.Durable report, List<Effect> effects) {
    if (configuration == null
        || report.epoch() > configuration.epoch()
        || !configuration.quorums().acceptors().contains(learner)) {
      return;
    }
    durable.merge(learner, report.slot(), Math::max);
    long below = configuration.quorums().reachedByBlocking(durable) + 1;
    if (below > trimmedBelow) {
      trimmedBelow = below;
      persist(
          List.of(new DurableRecord.Trimmed(below)),
          List.of(new Effect.Publish(new ProtocolEvent.EntriesTrimmed(below))),
          effects);
    }
  }

  private void prepare(String from, Message.Prepare prepare, long now, List<Effect> effects) {
    Ballot ballot = prepare.ballot();
    if (ballot.isBelow(promised)) {
      reject(from, ballot, effects);
      return;
    }
    if (!pendingBytes.hasRoom(settings.partBytes())) {
      return;
    }
    // A phase 1 of many parts may take longer than the others' election timeouts. A proposer that
    // campaigned against a candidate that makes progress would be deposed in the same way, and so
    // on.
    leaderHeardAt = now;
    List<DurableRecord> records = new ArrayList<>(1);
    List<Effect.Released> release = new ArrayList<>(2);
    if (ballot.isAbove(promised)) {
      promised = ballot;
      records.add(new DurableRecord.Promised(ballot));
      release.add(new Effect.Publish(new ProtocolEvent.PromiseRaised(ballot)));
    }
    release.add(toProposer(from, promise(prepare)));
    pendingBytes.add(persist(records, release, effects), settings.partBytes());
  }

  /**
   * The part of the promise that starts at the requested slot. It may report entries and a trim
   * that are still being written: it is sent only after they are durable.
   */
  private Message.Promise promise(Message.Prepare prepare) {
    LogOverlay.Part part = entries.read(prepare.from(), trimmedBelow, settings.partBytes());
    return new Message.Promise(
        prepare.ballot(), prepare.from(), part.entries(), part.next(), trimmedBelow);
  }

  private void accept(String from, Message.Accept accept, List<Effect> effects) {
    Ballot ballot = accept.ballot();
    if (ballot.isBelow(promised)) {
      reject(from, ballot, effects);
      return;
    }
    if (accept.slot() < trimmedBelow) {
      effects.add(toProposer(from, new Message.Trimmed(ballot, accept.slot(), trimmedBelow)));
      return;
    }
    int bytes = accept.value().length;
    if (!pendingBytes.hasRoom(bytes)) {
      return;
    }
    Entry entry = new Entry(accept.slot(), ballot, accept.value());
    Optional<Entry> held = entries.at(accept.slot());
    if (held.isPresent() && held.get().ballot().equals(ballot)) {
      Invariant.check(
          Arrays.equals(held.get().value(), entry.value()),
          "two values were proposed at slot %d and ballot %s",
          entry.slot(),
          ballot);
      pendingBytes.add(persist(List.of(), votes(from, entry), effects), bytes);
      return;
    }
    Invariant.check(
        held.isEmpty() || held.get().ballot().isBelow(ballot),
        "an entry above the promise %s was accepted: %s",
        promised,
        held);
    if (lowSpace) {
      return;
    }
    List<DurableRecord> records = new ArrayList<>(2);
    if (ballot.isAbove(promised)) {
      promised = ballot;
      records.add(new DurableRecord.Promised(ballot));
    }
    records.add(new DurableRecord.Accepted(entry));
    long id = persist(records, votes(from, entry), effects);
    pendingBytes.add(id, bytes);
    entries.add(id, entry);
  }

  private List<Effect.Released> votes(String proposer, Entry entry) {
    List<Effect.Released> release = new ArrayList<>(3);
    release.add(toProposer(proposer, new Message.Accepted(entry.ballot(), entry.slot())));
    if (hasLearner) {
      release.add(new Effect.Send(node, Role.LEARNER, new Message.AcceptedEntries(List.of(entry))));
    }
    release.add(
        new Effect.Publish(
            new ProtocolEvent.EntryAccepted(entry.slot(), entry.ballot(), entry.value().length)));
    return release;
  }

  private void heartbeat(String from, Message.Heartbeat heartbeat, long now, List<Effect> effects) {
    Ballot ballot = heartbeat.ballot();
    boolean isPast = configuration != null && ballot.epoch() < configuration.epoch();
    if (!ballot.isBelow(promised) && !isPast) {
      leaderHeardAt = now;
    }
    if (!answers(ballot)) {
      return;
    }
    effects.add(toProposer(from, new Message.HeartbeatAck(ballot, heartbeat.nonce(), promised)));
  }

  private void reject(String from, Ballot ballot, List<Effect> effects) {
    effects.add(toProposer(from, new Message.Rejected(ballot, promised)));
    effects.add(new Effect.Publish(new ProtocolEvent.BallotRejected(ballot, promised)));
  }

  private long persist(
      List<DurableRecord> records, List<Effect.Released> release, List<Effect> effects) {
    effects.add(new Effect.Persist(++lastWrite, records, release));
    return lastWrite;
  }

  private static Effect.Send toProposer(String node, Message message) {
    return new Effect.Send(node, Role.PROPOSER, message);
  }
}
