package synod.paxos.acceptor;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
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
import synod.paxos.VotingRight;

/**
 * The acceptor ("Paxos Made Simple" §2.2), for all slots at once (§3).
 *
 * <p>The acceptor never promises or accepts a ballot below its current promise (P1a). It sends a
 * promise or vote only after making it durable (§2.5). A promise reports every untrimmed entry from
 * the requested slot on. An entry is trimmed only when it is chosen and durably applied on at least
 * one node of every phase-1 quorum.
 *
 * <p>The acceptor answers only ballots of its node's current epoch, and only if it has a {@link
 * VotingRight} there. It ignores ballots of later epochs, because the proposer would rely on this
 * node to hold the log before that epoch, possibly as the last remaining copy.
 *
 * <p>Not thread-safe. The caller supplies the time, in nanoseconds of any monotonic clock.
 */
public final class Acceptor {
  private final String node;

  private final PaxosSettings settings;
  private final AcceptorLog log;
  private final LogOverlay entries;

  /** Null until the first call of {@link #enter}. Invariant: the epoch never decreases. */
  private @Nullable Configuration configuration;

  private VotingRight right = VotingRight.NONE;

  /** See {@link #guard}. */
  private long guardedUpTo;

  /**
   * The prepare request with the highest ballot received for a future epoch, deferred until that
   * epoch begins; null if there is none.
   */
  private Message.@Nullable Prepare early;

  /**
   * The promised ballot. Invariant: never decreases, and is at least the ballot of every accepted
   * entry.
   */
  private Ballot promised;

  /**
   * The trim point. Invariant: never decreases, and is at least the durable trim point. Every slot
   * below it is chosen, even if a crash loses a trim that is still being written.
   */
  private long trimmedBelow;

  /**
   * The highest durably applied slot that the learner on each acceptor node has reported since this
   * acceptor started. A report still counts if the node has since lost its disk, because that
   * node's acceptor has also lost its data and no longer votes.
   */
  private final Map<String, Long> durable = new TreeMap<>();

  private long lastWrite;

  /**
   * Tracks the size of all votes and promises, new or repeated, that are not yet durable. A message
   * that would exceed the limit is ignored, as if it had been lost.
   */
  private final PendingBytes pendingBytes;

  private final LeaderContact contact;

  private boolean lowSpace;

  /**
   * @param log the acceptor's stable storage; every write of earlier incarnations has completed
   */
  public Acceptor(String node, PaxosSettings settings, AcceptorLog log, long now) {
    this.node = node;

    this.settings = settings;
    this.log = log;
    this.pendingBytes = new PendingBytes(settings.bufferBytes());
    this.promised = log.promised();
    this.trimmedBelow = log.trimmedBelow();
    this.entries = new LogOverlay(log, Math.max(log.lastSlot(), trimmedBelow - 1));
    this.contact = new LeaderContact(settings, promised, now);
  }

  /**
   * Enters an epoch, once this node has durably applied everything chosen before it. The acceptor
   * answers no ballot until the first call. A further call for the same epoch changes the right for
   * the requests that arrive from then on.
   *
   * <p>A node that has lost its replica's state may be in an earlier epoch than the acceptor's
   * promise. The acceptor then stays silent until the node has caught up.
   *
   * @return a prepare that arrived too early, which the caller passes to {@link #receive} as if it
   *     had just arrived
   */
  public Optional<Message.Prepare> enter(Configuration next, VotingRight granted) {
    Invariant.check(
        configuration == null || next.epoch() >= configuration.epoch(),
        "back to epoch %d",
        next.epoch());
    configuration = next;
    right = next.epoch() >= promised.epoch() ? granted : VotingRight.NONE;
    if (early == null || early.ballot().epoch() > next.epoch()) {
      return Optional.empty();
    }
    Message.Prepare kept = early;
    early = null;
    return Optional.of(kept);
  }

  /**
   * Sets the slot up to which this node knows <em>all</em> slots to be chosen, or 0. From now on,
   * the acceptor's replies do not count for a proposer that would put a no-op or a new value there.
   * That matters only if another acceptor has lost votes, because every quorum of intact disks
   * reports a vote for a chosen slot.
   */
  public void guard(long upTo) {
    guardedUpTo = upTo;
  }

  public Ballot promised() {
    return promised;
  }

  /**
   * Returns the trim point. Every lower slot is chosen, and its entry has been or will be deleted.
   */
  public long trimmedBelow() {
    return trimmedBelow;
  }

  /** The highest accepted slot, including entries that are not yet durable; 0 if there is none. */
  public long lastSlot() {
    return entries.lastSlot();
  }

  /**
   * Sets whether disk space is low. While space is low, the acceptor ignores requests to accept new
   * entries but handles other messages as usual.
   */
  public void setLowSpace(boolean low) {
    lowSpace = low;
  }

  /**
   * The size of the votes and promises that wait for the disk: see {@link
   * PaxosSettings#bufferBytes}.
   */
  public long pendingBytes() {
    return pendingBytes.bytes();
  }

  /** Reports that all writes up to the given {@link Effect.Persist#id()} are durable. */
  public void persisted(long id) {
    pendingBytes.persisted(id);
    entries.persisted(id);
  }

  /**
   * Whether {@link #receive} may read the log, and thus block on disk I/O, for the given message.
   * The common case, an accept request for a new slot, needs no read.
   */
  public boolean readsLog(Message message) {
    return message instanceof Message.Prepare
        || message instanceof Message.FetchAccepted
        || message instanceof Message.Accept accept && entries.mustReadLog(accept.slot());
  }

  /**
   * Handles a message from a role on the named node. Call {@link #flush} when no more messages are
   * waiting.
   *
   * @throws IllegalArgumentException if the message is meant for another role
   */
  public List<Effect> receive(String from, Message message, long now) {
    if (message instanceof Message.Accept accept) {
      return accept(from, accept);
    } else if (message instanceof Message.Prepare prepare) {
      return prepare(from, prepare, now);
    }
    List<Effect> effects = new ArrayList<>();
    if (message instanceof Message.Heartbeat heartbeat) {
      heartbeat(from, heartbeat, now, effects);
    } else if (message instanceof Message.PreCampaign question) {
      contact.asked(from, question);
    } else if (message instanceof Message.ProposerDown) {
      contact.proposerDown(from);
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
    return !right.equals(VotingRight.NONE)
        && configuration != null
        && ballot.epoch() == configuration.epoch();
  }

  /**
   * Whether a reachable member has applied a slot for which this acceptor may have forgotten its
   * vote. The remaining votes could then lead a proposer to another value.
   */
  private boolean mustBeLearned(long slot) {
    return right instanceof VotingRight.Provisional provisional
        && slot <= provisional.appliedElsewhere();
  }

  /** Whether a ballot belongs to an epoch that this node has not reached. */
  private boolean isAhead(Ballot ballot) {
    return configuration == null || ballot.epoch() > configuration.epoch();
  }

  /**
   * Defers a prepare for a future epoch. Also notifies the local learner that every slot below
   * {@code prepare.from()} is chosen, since the sender's node has applied those slots.
   */
  private void keep(Message.Prepare prepare, List<Effect> effects) {
    if (early == null || !prepare.ballot().isBelow(early.ballot())) {
      early = prepare;
    }
    effects.add(new Effect.Send(node, Role.LEARNER, new Message.Progress(prepare.from(), 0)));
  }

  /** Whether {@link #flush} has pending work. */
  public boolean wantsFlush() {
    return contact.hasQuestions();
  }

  /**
   * Answers pending pre-campaign requests. Replies are deferred until all queued messages have been
   * read, because after a pause the queue may contain heartbeats from the leader.
   */
  public List<Effect> flush(long now) {
    return contact.answer(promised, now);
  }

  /**
   * Trims the log as far as the learners' reports allow. Reports from a later epoch are not counted
   * yet. Otherwise this acceptor could trim the value that ends its own epoch, and candidates would
   * wrongly assume that the following slots still belong to that epoch.
   */
  private void durable(String learner, Message.Durable report, List<Effect> effects) {
    if (configuration == null
        || report.epoch() > configuration.epoch()
        || !configuration.quorums().acceptors().contains(learner)) {
      return;
    }
    durable.merge(learner, report.slot(), Math::max);
    // A witness has no replica, even if a node with its name had one in an earlier epoch.
    durable.keySet().removeAll(configuration.witnesses());
    long below = configuration.quorums().reachedByBlocking(durable) + 1;
    if (below > trimmedBelow) {
      trimmedBelow = below;
      persist(
          List.of(new DurableRecord.Trimmed(below)),
          List.of(new Effect.Publish(new ProtocolEvent.EntriesTrimmed(below))),
          effects);
    }
  }

  /** Phase 1b: promises the ballot and reports the votes, unless a higher ballot was promised. */
  public List<Effect> prepare(String from, Message.Prepare prepare, long now) {
    List<Effect> effects = new ArrayList<>();
    if (answers(prepare.ballot()) && !mustBeLearned(prepare.from())) {
      prepare(from, prepare, now, effects);
    } else if (isAhead(prepare.ballot())) {
      keep(prepare, effects);
    }
    return effects;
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
    // A multi-part phase 1 may outlast the election timeouts of other proposers. Treat the
    // candidate as alive, or candidates would keep preempting each other.
    contact.heard(ballot, now);
    List<DurableRecord> records = new ArrayList<>(1);
    List<Effect.Released> release = new ArrayList<>(2);
    if (ballot.isAbove(promised)) {
      promised = ballot;
      records.add(new DurableRecord.Promised(ballot));
    }
    Message.Promise promise = promise(prepare);
    release.add(new Effect.Publish(new ProtocolEvent.PromiseSent(ballot, promise.entries())));
    release.add(countedReply(from, promise, prepare.from()));
    int bytes = promise.entries().stream().mapToInt(entry -> entry.value().length).sum();
    pendingBytes.add(persist(records, release, effects), Math.max(bytes, settings.partBytes()));
  }

  /**
   * Builds the part of the promise that starts at the requested slot. The part may include entries
   * and a trim point that are still being written, because it is sent only after they are durable.
   */
  private Message.Promise promise(Message.Prepare prepare) {
    LogOverlay.Part part = entries.read(prepare.from(), trimmedBelow, settings.partBytes());
    return new Message.Promise(
        prepare.ballot(), prepare.from(), part.entries(), part.next(), trimmedBelow);
  }

  /** Phase 2b: votes for the value, unless a higher ballot was promised. */
  public List<Effect> accept(String from, Message.Accept accept) {
    List<Effect> effects = new ArrayList<>();
    if (answers(accept.ballot()) && !mustBeLearned(accept.slot())) {
      accept(from, accept, effects);
    }
    return effects;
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
    return List.of(
        countedReply(proposer, new Message.Accepted(entry.ballot(), entry.slot()), entry.slot()),
        new Effect.Send(node, Role.LEARNER, new Message.AcceptedEntries(List.of(entry))),
        new Effect.Publish(new ProtocolEvent.EntryAccepted(entry)));
  }

  private void heartbeat(String from, Message.Heartbeat heartbeat, long now, List<Effect> effects) {
    Ballot ballot = heartbeat.ballot();
    boolean isPast = configuration != null && ballot.epoch() < configuration.epoch();
    if (!ballot.isBelow(promised) && !isPast) {
      contact.heard(heartbeat, now);
    }
    if (!answers(ballot)) {
      return;
    }
    Message ack = new Message.HeartbeatAck(ballot, heartbeat.nonce(), promised);
    effects.add(countedReply(from, ack, lastSlot() + 1));
    if (from.equals(node) && pendingBytes.isStalled(settings.diskTimeout().toNanos(), now)) {
      effects.add(toProposer(node, new Message.DiskStalled()));
    }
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

  /**
   * Addresses a reply that counts towards a quorum, with the conditions under which it counts.
   *
   * @param from the first slot that the proposer could regard as free because of the reply
   */
  private Effect.Send countedReply(String proposer, Message reply, long from) {
    if (!(right instanceof VotingRight.Provisional provisional)) {
      return toProposer(
          proposer,
          from > guardedUpTo
              ? reply
              : new Message.Provisional(new TreeSet<>(), guardedUpTo, reply));
    }
    SortedSet<String> companions = new TreeSet<>(provisional.companions());
    companions.retainAll(requireNonNull(configuration).quorums().acceptors());
    long chosen = Math.max(provisional.chosenElsewhere(), provisional.appliedElsewhere());
    return toProposer(
        proposer, new Message.Provisional(companions, Math.max(chosen, guardedUpTo), reply));
  }

  private static Effect.Send toProposer(String node, Message message) {
    return new Effect.Send(node, Role.PROPOSER, message);
  }
}
