package synod.paxos.learner;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import synod.paxos.Ballot;
import synod.paxos.Configuration;
import synod.paxos.Effect;
import synod.paxos.Entry;
import synod.paxos.Invariant;
import synod.paxos.Message;
import synod.paxos.PaxosSettings;
import synod.paxos.ProtocolEvent;
import synod.paxos.Role;
import synod.paxos.Snapshot;
import synod.paxos.ValueInspector;

/**
 * The learner ("Paxos Made Simple" §2.3). It finds out which values are chosen and passes each to
 * the state machine exactly once, in slot order (§3).
 *
 * <p>The leader announces which slots are chosen, but not their values. The learner takes a value
 * from an acceptor's entry only if the entry's ballot is at least the ballot at which the slot is
 * known to be chosen ({@code ValueBuffer}). It fetches missing values from acceptors and from other
 * learners, which send only chosen values ({@code CatchUp}).
 *
 * <p>Not thread-safe. The caller supplies the time, in nanoseconds of any monotonic clock.
 */
public final class Learner {
  /** The maximum number of values in one {@link Effect.Apply}. */
  static final int MAX_RUN = 256;

  /** How long the learner waits before checking again whether the log still has a write backlog. */
  private static final long BACKLOG_PAUSE_NANOS = 2_000_000;

  private final String node;
  private final boolean hasProposer;
  private final PaxosSettings settings;
  private final ChosenLog log;
  private final Snapshots snapshots;
  private final ValueInspector values;
  private final ValueBuffer buffer;
  private final CatchUp catchUp;

  /**
   * The configuration that decides slot {@code applied + 1}. Out of date while {@code isEpochOver}
   * is true. A witness that has skipped slots may have a configuration that begins later.
   */
  private Configuration configuration;

  /**
   * The last applied slot. Invariant: this slot and all earlier slots were passed to the state
   * machine exactly once, in order.
   */
  private long applied;

  /**
   * Whether the value at {@code applied} ended the epoch and this node has not yet entered the next
   * epoch. Invariant: nothing is applied meanwhile, however long the state machine takes, so no
   * slot is attributed to the wrong epoch.
   */
  private boolean isEpochOver;

  /**
   * The last durably applied slot. The state up to this slot survives any failure except loss of
   * the disk.
   */
  private long durable;

  private boolean isWitness;

  private Ballot leader = Ballot.NONE;

  /**
   * The highest slot that a leader or another learner reported as chosen. The ballot at which it
   * was chosen may be unknown, because a leader does not know the ballots of slots before its own
   * first slot.
   */
  private long reportedUpTo;

  /** See {@link #announcedUpTo}. */
  private long announcedUpTo;

  /**
   * When to resume applying values after a pause caused by the log's write backlog; {@link
   * Long#MAX_VALUE} if not paused.
   */
  private long resumeAt = Long.MAX_VALUE;

  private long announceAt;
  private long announcements;

  /**
   * @param hasAcceptor whether this node runs an acceptor
   * @param configuration the configuration that decides slot {@code applied + 1}
   * @param applied the last slot that the state machine has applied
   * @param log the values that this node has recorded as chosen
   * @param snapshots this node's snapshots
   */
  public Learner(
      String node,
      boolean hasAcceptor,
      boolean hasProposer,
      Configuration configuration,
      ValueInspector values,
      PaxosSettings settings,
      long applied,
      ChosenLog log,
      Snapshots snapshots,
      long now) {
    this.node = node;
    this.hasProposer = hasProposer;
    this.configuration = configuration;
    this.values = values;
    this.settings = settings;
    this.applied = applied;
    this.log = log;
    this.snapshots = snapshots;
    this.durable = snapshots.newest().map(Snapshot::slot).orElse(0L);
    this.announceAt = now;
    this.catchUp = new CatchUp(node, hasAcceptor, configuration, settings, snapshots);
    this.buffer = new ValueBuffer(settings.bufferBytes(), catchUp::dropped);
  }

  /**
   * Creates the learner of a witness. It has no snapshots and fetches none, so it never reports a
   * durable slot. If the values that it needs are trimmed, the caller must skip them and create a
   * new learner.
   *
   * @param configuration the configuration that decides slot {@code applied + 1}, or a later one
   */
  public static Learner ofWitness(
      String node,
      Configuration configuration,
      ValueInspector values,
      PaxosSettings settings,
      long applied,
      ChosenLog log,
      long now) {
    Learner learner =
        new Learner(
            node,
            true,
            false,
            configuration,
            values,
            settings,
            applied,
            log,
            new NoSnapshots(),
            now);
    learner.isWitness = true;
    return learner;
  }

  /**
   * Enters the next epoch, once the state machine has durably applied the value that ended the
   * previous epoch. A witness need not wait for durability, because its learner reports to no
   * proposer or acceptor.
   */
  public List<Effect> enter(Configuration next, long now) {
    Invariant.check(
        isEpochOver && next.epoch() == configuration.epoch() + 1 && next.from() == applied + 1,
        "epoch %d from slot %d, after epoch %d and slot %d",
        next.epoch(),
        next.from(),
        configuration.epoch(),
        applied);
    configuration = next;
    isEpochOver = false;
    catchUp.enter(next, chosenUpTo() > applied);
    List<Effect> effects = new ArrayList<>();
    reportToProposer(effects);
    advance(now, effects);
    return effects;
  }

  /**
   * Lets this learner take chosen values from acceptors without a leader's notice. A witness needs
   * this if the voters hold some untrimmed slots only in their state, because they installed a
   * snapshot or lost the end of their log in a crash. The witness could otherwise never reach the
   * next epoch.
   *
   * @param upTo a slot that a replica has applied
   * @param isChosen whether a value that was accepted for a slot is certain to be the chosen value;
   *     replaces the test of an earlier call
   */
  public List<Effect> recognize(long upTo, BiPredicate<Long, byte[]> isChosen, long now) {
    reportedUpTo = Math.max(reportedUpTo, upTo);
    buffer.recognize(isChosen);
    List<Effect> effects = new ArrayList<>();
    advance(now, effects);
    return effects;
  }

  /**
   * Reports that the caller had no room for a message with the value of this slot. The learner then
   * fetches the missing values up to that slot without waiting for them to arrive.
   */
  public void dropped(long slot) {
    catchUp.dropped(slot);
  }

  private boolean isOther(String name) {
    return !name.equals(node);
  }

  public long applied() {
    return applied;
  }

  /** The highest slot known to be chosen. */
  public long chosenUpTo() {
    return Math.max(Math.max(applied, reportedUpTo), buffer.highestChosen());
  }

  /**
   * The slot up to which a leader has reported to this learner that all are chosen. Unlike {@link
   * #chosenUpTo}, it has no gaps and comes only from leaders.
   */
  public long announcedUpTo() {
    return announcedUpTo;
  }

  /** The highest ballot of any known leader. */
  public Ballot leader() {
    return leader;
  }

  /** The time at which {@link #tick} is next due, unless another event occurs first. */
  public long wakeUpAt() {
    return Math.min(Math.min(announceAt, resumeAt), catchUp.wakeUpAt());
  }

  /** Handles a message from a role on the named node. */
  public List<Effect> receive(String from, Message message, long now) {
    List<Effect> effects = new ArrayList<>();
    if (message instanceof Message.AcceptedEntries entries) {
      entries.entries().forEach(entry -> holdAccepted(entry, from));
      catchUp.entriesArrived(from, applyKnown(now, effects));
      fetchMissing(now, effects);
    } else if (message instanceof Message.ChosenHere here) {
      holdChosen(new Entry(here.slot(), here.ballot(), here.value()));
      advance(now, effects);
    } else if (message instanceof Message.Chosen notice) {
      notice(notice, effects);
      advance(now, effects);
    } else if (message instanceof Message.ChosenValues values) {
      long slot = values.from();
      for (byte[] value : values.values()) {
        holdChosen(new Entry(slot++, Ballot.NONE, value));
      }
      catchUp.valuesArrived(from, values, applyKnown(now, effects), now);
      fetchMissing(now, effects);
    } else if (message instanceof Message.FetchChosen fetch) {
      chosen(fetch.from()).forEach(part -> effects.add(toLearner(from, part)));
    } else if (message instanceof Message.SnapshotOffer offer) {
      if (isWitness) {
        catchUp.noValues(from, now);
        fetchMissing(now, effects);
      } else if (offer.snapshot().slot() > applied) {
        catchUp.offered(from, offer.snapshot(), now, effects);
      }
    } else if (message instanceof Message.FetchSnapshot fetch) {
      effects.add(toLearner(from, part(fetch)));
    } else if (message instanceof Message.SnapshotPart part) {
      catchUp.part(from, part, now, effects);
    } else if (message instanceof Message.SnapshotGone gone) {
      if (catchUp.gone(from, gone.snapshot(), effects)) {
        fetchMissing(now, effects);
      }
    } else if (message instanceof Message.ProgressQuery && isOther(from)) {
      effects.add(new Effect.Send(from, Role.PROPOSER, progress()));
    } else if (message instanceof Message.ProgressQuery) {
      reportToProposer(effects);
    } else if (message instanceof Message.Progress progress) {
      reported(from, progress, effects);
      advance(now, effects);
    } else {
      throw new IllegalArgumentException("not for a learner: " + message);
    }
    return effects;
  }

  /**
   * Sends the periodic announcements of the current leader and of this node's progress, and fetches
   * missing values.
   */
  public List<Effect> tick(long now) {
    List<Effect> effects = new ArrayList<>();
    if (now >= announceAt) {
      announceAt = now + settings.retransmitInterval().toNanos();
      announce(effects);
    }
    catchUp.tick(now, effects);
    advance(now, effects);
    return effects;
  }

  private void announce(List<Effect> effects) {
    if (!leader.equals(Ballot.NONE)) {
      reportLeader(effects);
    }
    reportToProposer(effects);
    // Report the durable slot infrequently, because acceptors forget it only when they restart.
    if (announcements++ % PaxosSettings.MAX_BACKOFF == 0) {
      reportDurable(effects);
      reportToPeers(effects);
    }
  }

  private void reportLeader(List<Effect> effects) {
    if (!isWitness) {
      effects.add(new Effect.Send(node, Role.GATEWAY, new Message.LeaderKnown(leader)));
    }
  }

  private void reportToProposer(List<Effect> effects) {
    if (hasProposer && !isEpochOver) {
      Message progress = new Message.Progress(applied + 1, chosenUpTo(), configuration);
      effects.add(new Effect.Send(node, Role.PROPOSER, progress));
    }
  }

  /**
   * Sends this learner's progress to its peers, which reply if they are further ahead. A learner
   * that has missed the leader's notices thus discovers that it is behind, even if there is no
   * leader or the leader does not know this node.
   */
  private void reportToPeers(List<Effect> effects) {
    configuration.learnersAndWitnesses().stream()
        .filter(this::isOther)
        .forEach(learner -> effects.add(toLearner(learner, progress())));
  }

  private Message.Progress progress() {
    return new Message.Progress(applied + 1, chosenUpTo());
  }

  private void reportDurable(List<Effect> effects) {
    if (durable > 0 && !isEpochOver) {
      Message report = new Message.Durable(durable, configuration.epoch());
      for (String acceptor : configuration.quorums().acceptors()) {
        effects.add(new Effect.Send(acceptor, Role.ACCEPTOR, report));
      }
    }
  }

  private void notice(Message.Chosen notice, List<Effect> effects) {
    if (notice.ballot().isAbove(leader)) {
      leader = notice.ballot();
      reportLeader(effects);
    }
    reportedUpTo = Math.max(reportedUpTo, notice.upTo());
    announcedUpTo = Math.max(announcedUpTo, notice.upTo());
    if (notice.upTo() > applied && notice.upTo() >= notice.from()) {
      buffer.addNotice(notice);
    }
  }

  private void reported(String from, Message.Progress progress, List<Effect> effects) {
    reportedUpTo = Math.max(reportedUpTo, progress.highestChosen());
    if (isOther(from) && progress.firstUnchosenSlot() > applied + 1) {
      catchUp.peerIsAhead(from);
    }
    if (isOther(from) && progress.highestChosen() < chosenUpTo()) {
      effects.add(toLearner(from, progress()));
    }
  }

  private void holdAccepted(Entry entry, String from) {
    if (entry.slot() > applied) {
      if (from.equals(node)) {
        catchUp.localAcceptorPushed();
      }
      buffer.addAccepted(entry);
    }
  }

  private void holdChosen(Entry entry) {
    if (entry.slot() > applied) {
      buffer.addChosen(entry);
    }
  }

  private void advance(long now, List<Effect> effects) {
    applyKnown(now, effects);
    fetchMissing(now, effects);
  }

  /** Applies the next values that are known to be chosen, and returns whether there were any. */
  private boolean applyKnown(long now, List<Effect> effects) {
    long before = applied;
    boolean pauses = chosenUpTo() > applied && log.isBacklogged();
    resumeAt = pauses ? now + BACKLOG_PAUSE_NANOS : Long.MAX_VALUE;
    List<Entry> run = new ArrayList<>();
    Entry entry = pauses ? null : buffer.chosenAt(applied + 1);
    while (entry != null && !isEpochOver) {
      run.add(entry);
      isEpochOver =
          entry.slot() >= configuration.from()
              && values.endsEpoch(entry.value(), configuration.epoch());
      entry = buffer.chosenAt(entry.slot() + 1);
      if (run.size() == MAX_RUN || entry == null || isEpochOver) {
        apply(run, effects);
        run = new ArrayList<>();
      }
    }
    return applied > before;
  }

  private void apply(List<Entry> run, List<Effect> effects) {
    long first = run.get(0).slot();
    Invariant.check(first == applied + 1, "slot %d after %d", first, applied);
    applied += run.size();
    effects.add(new Effect.Apply(run));
    effects.add(new Effect.Publish(new ProtocolEvent.SlotsApplied(first, applied)));
    buffer.discardUpTo(applied);
    catchUp.applied(applied, effects);
  }

  // Snapshots

  /**
   * Reports that a snapshot taken by this node is durable. Acceptors may trim their entries up to
   * the snapshot's slot once enough learners have reported that slot as durable.
   */
  public List<Effect> checkpointed(Snapshot snapshot) {
    Invariant.check(snapshot.slot() <= applied, "a %s, ahead of %d", snapshot, applied);
    durable = Math.max(durable, snapshot.slot());
    List<Effect> effects = new ArrayList<>();
    effects.add(
        new Effect.Publish(new ProtocolEvent.SnapshotTaken(snapshot.slot(), snapshot.bytes())));
    reportDurable(effects);
    return effects;
  }

  /** Whether the current incarnation of the learner is fetching the given snapshot. */
  public boolean isFetching(Snapshot snapshot) {
    return catchUp.isFetching(snapshot);
  }

  /** The peer that sent the snapshot. Valid while {@link #isFetching} is true. */
  public String snapshotSource() {
    return catchUp.snapshotSource();
  }

  /**
   * Reports to a new learner that its state is a snapshot from this peer, which it then asks first.
   */
  public void installedFrom(String peer, long now) {
    catchUp.installedFrom(peer, now);
  }

  /** Reports that the snapshot being fetched is durable up to the given offset. */
  public List<Effect> snapshotKept(Snapshot snapshot, long upTo, long now) {
    return catchUp.snapshotKept(snapshot, upTo, now);
  }

  /** Reports that the fetched snapshot could not be stored or installed, and has been discarded. */
  public List<Effect> snapshotFailed(Snapshot snapshot, String reason, long now) {
    return catchUp.snapshotFailed(snapshot, reason, now);
  }

  private List<Message> chosen(long from) {
    List<byte[]> values = log.values(from, ValueParts.answerBytes(settings));
    Optional<Snapshot> newest =
        values.isEmpty() && from <= applied ? snapshots.newest() : Optional.empty();
    return newest
        .filter(snapshot -> snapshot.slot() >= from)
        .map(snapshot -> List.<Message>of(new Message.SnapshotOffer(snapshot)))
        .orElseGet(() -> ValueParts.split(from, values, settings));
  }

  private Message part(Message.FetchSnapshot fetch) {
    return snapshots
        .read(fetch.snapshot(), fetch.offset(), Math.min(fetch.length(), settings.partBytes()))
        .<Message>map(bytes -> new Message.SnapshotPart(fetch.snapshot(), fetch.offset(), bytes))
        .orElseGet(() -> new Message.SnapshotGone(fetch.snapshot()));
  }

  // Catching up

  private void fetchMissing(long now, List<Effect> effects) {
    if (chosenUpTo() <= applied || isEpochOver || resumeAt != Long.MAX_VALUE) {
      catchUp.nothingMissing();
    } else {
      catchUp.fetch(applied + 1, chosenUpTo(), now, effects);
    }
  }

  private static Effect.Send toLearner(String to, Message message) {
    return new Effect.Send(to, Role.LEARNER, message);
  }
}
