package synod.paxos.learner;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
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
 * The learner ("Paxos Made Simple" §2.3): finds out which values are chosen and hands them to the
 * state machine, strictly in slot order, each once.
 *
 * <p>It is told which slots are chosen, not with which value. A value is taken from an acceptor's
 * entry only if that entry's ballot is at least the one that the slot is known to be chosen at;
 * whatever is missing is fetched from its node's acceptor, from other learners (which answer only
 * for slots that they know to be chosen) and from other acceptors in turn. Belongs to one thread;
 * time is passed in, as nanoseconds of any monotonic clock.
 */
public final class Learner {
  /**
   * Limit on the bytes of buffered values that can't be applied yet. Beyond it the highest slots
   * are dropped, and fetched later.
   */
  static final long MAX_HELD_BYTES = 12L << 20;

  /** The most values in one {@link Effect.Apply}. */
  static final int MAX_RUN = 256;

  private final String node;
  private final boolean hasAcceptor;
  private final boolean hasProposer;
  private final PaxosSettings settings;
  private final ChosenLog log;
  private final Snapshots snapshots;
  private final ValueInspector values;

  /** The one that decides on the slot behind {@code applied}, unless {@code isEpochOver}. */
  private Configuration configuration;

  /** Invariant: every slot up to this one was handed to the state machine, once, in order. */
  private long applied;

  /**
   * Whether the value at {@code applied} ended the epoch, and this node hasn't come to the next
   * one. Invariant: nothing is applied then, so that nobody here takes the slots of one epoch for
   * those of another, however long the state machine takes.
   */
  private boolean isEpochOver;

  /**
   * Entries above {@code applied} that acceptors have accepted, with the highest ballot for each
   * slot. They need not be chosen.
   */
  private final TreeMap<Long, Entry> accepted = new TreeMap<>();

  /** Chosen values above {@code applied}. */
  private final TreeMap<Long, byte[]> chosen = new TreeMap<>();

  /** Slots known to be chosen at a ballot, or above it. */
  private final TreeMap<Ballot, Range> notices = new TreeMap<>();

  private long heldBytes;

  /** Invariant: state up to this slot is durable: it survives any crash except loss of the disk. */
  private long durable;

  /** The snapshot that is being fetched; null if none is. */
  private SnapshotTransfer transfer;

  private Ballot leader = Ballot.NONE;

  /**
   * The highest slot that a leader or another learner reported as chosen. It may lie in no notice's
   * range: slots below a leader's first one are chosen at ballots that it doesn't know.
   */
  private long toldUpTo;

  /** The roles to fetch missing values from, tried in turn from {@code source} on. */
  private final List<Source> sources = new ArrayList<>();

  private int source;

  /**
   * Whether this node's acceptor pushes its entries, so that a missing one is worth a short wait.
   */
  private boolean acceptorPushes;

  /** When the fetch in flight times out; 0 if there is none. */
  private long fetchDeadline;

  /** Consecutive answers that brought nothing new. */
  private int uselessAnswers;

  /** Since when the next slot is missing; 0 if it isn't. */
  private long missingSince;

  private long announceAt;
  private long announcements;

  private record Range(long from, long upTo) {}

  private record Source(String node, Role role) {}

  /**
   * @param hasAcceptor whether this node runs an acceptor
   * @param configuration the one that decides on the slot behind {@code applied}
   * @param applied the last slot that the state machine has applied
   * @param log what the state machine has applied
   * @param snapshots this node's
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
    this.hasAcceptor = hasAcceptor;
    this.hasProposer = hasProposer;
    this.configuration = configuration;
    this.values = values;
    this.settings = settings;
    this.applied = applied;
    this.log = log;
    this.snapshots = snapshots;
    this.durable = snapshots.newest().map(Snapshot::slot).orElse(0L);
    this.announceAt = now;
    findSources();
  }

  private void findSources() {
    sources.clear();
    if (hasAcceptor) {
      sources.add(new Source(node, Role.ACCEPTOR));
    }
    configuration.learners().stream()
        .filter(this::isOther)
        .forEach(peer -> sources.add(new Source(peer, Role.LEARNER)));
    configuration.quorums().acceptors().stream()
        .filter(this::isOther)
        .forEach(peer -> sources.add(new Source(peer, Role.ACCEPTOR)));
  }

  private Source presentSource() {
    return sources.get(Math.floorMod(source, sources.size()));
  }

  /** The place of a source among all of them; one that is missing is added until the epoch ends. */
  private int placeOf(Source wanted) {
    if (!sources.contains(wanted)) {
      sources.add(wanted);
    }
    return sources.indexOf(wanted);
  }

  /**
   * The node has come to the next epoch: the state machine has applied the value that ended the
   * last one, and that is durable.
   */
  public List<Effect> enter(Configuration next, long now) {
    Invariant.check(
        isEpochOver && next.epoch() == configuration.epoch() + 1 && next.from() == applied + 1,
        "epoch %d from slot %d, behind epoch %d and slot %d",
        next.epoch(),
        next.from(),
        configuration.epoch(),
        applied);
    configuration = next;
    isEpochOver = false;
    // While it is behind, it stays with its source: the machines of this epoch may be gone.
    Optional<Source> last =
        chosenUpTo() > applied && !sources.isEmpty()
            ? Optional.of(presentSource())
            : Optional.empty();
    findSources();
    last.ifPresent(kept -> source = placeOf(kept));
    List<Effect> effects = new ArrayList<>();
    tellProposer(effects);
    advance(now, effects);
    return effects;
  }

  private boolean isOther(String name) {
    return !name.equals(node);
  }

  public long applied() {
    return applied;
  }

  /** The highest slot known to be chosen. */
  public long chosenUpTo() {
    long upTo = Math.max(applied, toldUpTo);
    return chosen.isEmpty() ? upTo : Math.max(upTo, chosen.lastKey());
  }

  /** The highest ballot that a leader was heard at. */
  public Ballot leader() {
    return leader;
  }

  /** When {@link #tick} is next due, if nothing else happens before. */
  public long wakeUpAt() {
    long next = announceAt;
    if (transfer != null) {
      next = Math.min(next, transfer.repeatAt());
    } else if (fetchDeadline != 0) {
      next = Math.min(next, fetchDeadline);
    } else if (missingSince != 0) {
      next = Math.min(next, missingSince + pushTimeout());
    }
    return next;
  }

  /** Handles a message from a role of the named node. */
  public List<Effect> receive(String from, Message message, long now) {
    List<Effect> effects = new ArrayList<>();
    if (message instanceof Message.AcceptedEntries entries) {
      entries.entries().forEach(entry -> hold(entry, from));
      advanceWithAnswer(now, effects);
    } else if (message instanceof Message.ChosenHere here) {
      hold(here.slot(), here.value());
      advance(now, effects);
    } else if (message instanceof Message.Chosen notice) {
      notice(notice, effects);
      advance(now, effects);
    } else if (message instanceof Message.ChosenValues values) {
      long slot = values.from();
      for (byte[] value : values.values()) {
        hold(slot++, value);
      }
      advanceWithAnswer(now, effects);
    } else if (message instanceof Message.FetchChosen fetch) {
      effects.add(toLearner(from, chosen(fetch.from())));
    } else if (message instanceof Message.SnapshotOffer offer) {
      offered(from, offer.snapshot(), now, effects);
    } else if (message instanceof Message.FetchSnapshot fetch) {
      effects.add(toLearner(from, part(fetch)));
    } else if (message instanceof Message.SnapshotPart part) {
      if (isCurrentTransfer(from, part.snapshot())) {
        effects.addAll(transfer.part(part, now));
      }
    } else if (message instanceof Message.SnapshotGone gone) {
      if (isCurrentTransfer(from, gone.snapshot())) {
        drop("the peer no longer has it", effects);
        fetchMissing(now, effects);
      }
    } else if (message instanceof Message.ProgressQuery && isOther(from)) {
      effects.add(new Effect.Send(from, Role.PROPOSER, progress()));
    } else if (message instanceof Message.ProgressQuery) {
      tellProposer(effects);
    } else if (message instanceof Message.Progress others) {
      toldUpTo = Math.max(toldUpTo, others.highestChosen());
      Source sender = new Source(from, Role.LEARNER);
      if (isOther(from) && others.firstUnchosenSlot() > applied + 1 && !sources.contains(sender)) {
        source = placeOf(sender); // a member of a later epoch
      }
      if (isOther(from) && others.highestChosen() < chosenUpTo()) {
        effects.add(toLearner(from, progress()));
      }
      advance(now, effects);
    } else {
      throw new IllegalArgumentException("not for a learner: " + message);
    }
    return effects;
  }

  /**
   * Does what is due: announces the leader and this node's progress, and fetches missing values.
   */
  public List<Effect> tick(long now) {
    List<Effect> effects = new ArrayList<>();
    if (now >= announceAt) {
      announceAt = now + settings.retransmitInterval().toNanos();
      announce(effects);
    }
    if (fetchDeadline != 0 && now >= fetchDeadline) {
      fetchDeadline = 0;
      uselessAnswers = 0;
      source++;
    }
    if (transfer != null && now >= transfer.repeatAt()) {
      effects.addAll(transfer.repeat(now));
      if (transfer.isGivenUp()) {
        drop("no answer", effects);
        source++;
      }
    }
    fetchMissing(now, effects);
    return effects;
  }

  private void announce(List<Effect> effects) {
    if (!leader.equals(Ballot.NONE)) {
      effects.add(new Effect.Send(node, Role.GATEWAY, new Message.LeaderKnown(leader)));
    }
    tellProposer(effects);
    // Acceptors forget the durable slot only when they restart.
    if (announcements++ % PaxosSettings.MAX_BACKOFF == 0) {
      tellDurable(effects);
      tellOthers(effects);
    }
  }

  private void tellProposer(List<Effect> effects) {
    if (hasProposer && !isEpochOver) {
      Message progress = new Message.Progress(applied + 1, chosenUpTo(), configuration);
      effects.add(new Effect.Send(node, Role.PROPOSER, progress));
    }
  }

  /**
   * A learner that has missed a leader's notices hears in this way of more to fetch, although
   * nobody may lead, or those who lead may not know this node. One that is further answers.
   */
  private void tellOthers(List<Effect> effects) {
    configuration.learners().stream()
        .filter(this::isOther)
        .forEach(learner -> effects.add(toLearner(learner, progress())));
  }

  private Message.Progress progress() {
    return new Message.Progress(applied + 1, chosenUpTo());
  }

  private void tellDurable(List<Effect> effects) {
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
      effects.add(new Effect.Send(node, Role.GATEWAY, new Message.LeaderKnown(leader)));
    }
    toldUpTo = Math.max(toldUpTo, notice.upTo());
    if (notice.upTo() > applied && notice.upTo() >= notice.from()) {
      notices.merge(
          notice.ballot(),
          new Range(notice.from(), notice.upTo()),
          (old, now) -> new Range(old.from(), Math.max(old.upTo(), now.upTo())));
    }
  }

  private void hold(Entry entry, String from) {
    if (entry.slot() <= applied) {
      return;
    }
    if (from.equals(node)) {
      acceptorPushes = true;
    }
    Entry old = accepted.get(entry.slot());
    if (old == null || entry.ballot().isAbove(old.ballot())) {
      accepted.put(entry.slot(), entry);
      heldBytes += entry.value().length - (old == null ? 0 : old.value().length);
      dropExcess();
    }
  }

  private void hold(long slot, byte[] value) {
    if (slot <= applied) {
      return;
    }
    byte[] known = chosen.putIfAbsent(slot, value);
    Invariant.check(
        known == null || Arrays.equals(known, value), "two values chosen at slot %d", slot);
    if (known == null) {
      heldBytes += value.length;
      dropExcess();
    }
  }

  private void dropExcess() {
    while (heldBytes > MAX_HELD_BYTES && accepted.size() + chosen.size() > 1) {
      long highestAccepted = accepted.isEmpty() ? 0 : accepted.lastKey();
      long highestChosen = chosen.isEmpty() ? 0 : chosen.lastKey();
      heldBytes -=
          highestAccepted >= highestChosen
              ? accepted.pollLastEntry().getValue().value().length
              : chosen.pollLastEntry().getValue().length;
    }
  }

  /** The value chosen at a slot, or null if this learner can't tell. */
  private byte[] valueAt(long slot) {
    byte[] known = chosen.get(slot);
    if (known != null) {
      return known;
    }
    Entry entry = accepted.get(slot);
    if (entry == null) {
      return null;
    }
    // An entry of that ballot or a higher one can only hold the chosen value (§2.2, P2c). A lower
    // one may not.
    for (Map.Entry<Ballot, Range> notice : notices.headMap(entry.ballot(), true).entrySet()) {
      if (notice.getValue().from() <= slot && slot <= notice.getValue().upTo()) {
        return entry.value();
      }
    }
    return null;
  }

  private void advance(long now, List<Effect> effects) {
    applyKnown(effects);
    fetchMissing(now, effects);
  }

  private void applyKnown(List<Effect> effects) {
    List<byte[]> run = new ArrayList<>();
    long first = applied + 1;
    byte[] value = valueAt(first);
    while (value != null && !isEpochOver) {
      run.add(value);
      isEpochOver = values.endsEpoch(value, configuration.epoch());
      if (run.size() == MAX_RUN) {
        apply(first, run, effects);
        run = new ArrayList<>();
        first = applied + 1;
      }
      value = valueAt(first + run.size());
    }
    if (!run.isEmpty()) {
      apply(first, run, effects);
    }
  }

  private void apply(long first, List<byte[]> run, List<Effect> effects) {
    Invariant.check(first == applied + 1, "slot %d after %d", first, applied);
    applied += run.size();
    effects.add(new Effect.Apply(first, run));
    effects.add(new Effect.Publish(new ProtocolEvent.SlotsApplied(first, applied)));
    forget();
    if (transfer != null && transfer.snapshot().slot() <= applied) {
      drop("the log caught up first", effects);
    }
    missingSince = 0;
  }

  private void forget() {
    while (!accepted.isEmpty() && accepted.firstKey() <= applied) {
      heldBytes -= accepted.pollFirstEntry().getValue().value().length;
    }
    while (!chosen.isEmpty() && chosen.firstKey() <= applied) {
      heldBytes -= chosen.pollFirstEntry().getValue().length;
    }
    notices.values().removeIf(range -> range.upTo() <= applied);
  }

  // Snapshots

  /**
   * A snapshot that this node took is durable: acceptors may trim their entries up to its slot once
   * enough learners have reported as much.
   */
  public List<Effect> checkpointed(Snapshot snapshot) {
    Invariant.check(snapshot.slot() <= applied, "a %s, ahead of %d", snapshot, applied);
    durable = Math.max(durable, snapshot.slot());
    List<Effect> effects = new ArrayList<>();
    effects.add(
        new Effect.Publish(new ProtocolEvent.SnapshotTaken(snapshot.slot(), snapshot.bytes())));
    tellDurable(effects);
    return effects;
  }

  /**
   * Whether this is the snapshot that is being fetched, not one that an earlier incarnation was.
   */
  public boolean isFetching(Snapshot snapshot) {
    return transfer != null && transfer.snapshot().equals(snapshot);
  }

  /** The snapshot being fetched is durable up to this byte. */
  public List<Effect> snapshotKept(Snapshot snapshot, long upTo, long now) {
    return isFetching(snapshot) ? transfer.kept(upTo, now) : List.of();
  }

  /** The fetched snapshot could not be stored or installed, and nothing of it is left. */
  public List<Effect> snapshotFailed(Snapshot snapshot, String reason, long now) {
    List<Effect> effects = new ArrayList<>();
    if (isFetching(snapshot)) {
      drop(reason, effects);
      source++;
      fetchDeadline = now + settings.retransmitInterval().toNanos();
    }
    return effects;
  }

  private Message chosen(long from) {
    List<byte[]> values = log.values(from, settings.partBytes());
    Optional<Snapshot> newest =
        values.isEmpty() && from <= applied ? snapshots.newest() : Optional.empty();
    return newest
        .filter(snapshot -> snapshot.slot() >= from)
        .<Message>map(Message.SnapshotOffer::new)
        .orElseGet(() -> new Message.ChosenValues(from, values));
  }

  private Message part(Message.FetchSnapshot fetch) {
    return snapshots
        .read(fetch.snapshot(), fetch.offset(), Math.min(fetch.length(), settings.partBytes()))
        .<Message>map(bytes -> new Message.SnapshotPart(fetch.snapshot(), fetch.offset(), bytes))
        .orElseGet(() -> new Message.SnapshotGone(fetch.snapshot()));
  }

  private void offered(String peer, Snapshot snapshot, long now, List<Effect> effects) {
    if (transfer != null || snapshot.slot() <= applied) {
      return;
    }
    long kept = snapshots.kept(snapshot);
    transfer = new SnapshotTransfer(peer, snapshot, kept, settings);
    fetchDeadline = 0;
    uselessAnswers = 0;
    effects.add(
        new Effect.Publish(
            new ProtocolEvent.SnapshotFetched(snapshot.slot(), snapshot.bytes(), kept, peer)));
    effects.addAll(transfer.advance(now));
  }

  private boolean isCurrentTransfer(String peer, Snapshot snapshot) {
    return transfer != null && transfer.peer().equals(peer) && transfer.snapshot().equals(snapshot);
  }

  private void drop(String reason, List<Effect> effects) {
    effects.add(
        new Effect.Publish(
            new ProtocolEvent.SnapshotDropped(
                transfer.snapshot().slot(), transfer.peer(), reason)));
    transfer = null;
  }

  // Catching up

  /**
   * Advances after a message that may answer the fetch in flight: if it brought nothing new, the
   * next source is asked.
   */
  private void advanceWithAnswer(long now, List<Effect> effects) {
    long before = applied;
    applyKnown(effects);
    if (applied > before) {
      uselessAnswers = 0;
      fetchDeadline = 0;
    } else if (fetchDeadline != 0 && ++uselessAnswers < sources.size()) {
      source++;
      fetchDeadline = 0;
    } // else no source could help: the next round starts when this fetch times out
    fetchMissing(now, effects);
  }

  private void fetchMissing(long now, List<Effect> effects) {
    if (chosenUpTo() <= applied || isEpochOver) {
      missingSince = 0;
      return;
    }
    if (missingSince == 0) {
      missingSince = now;
    }
    boolean awaitsPush = acceptorPushes && now - missingSince < pushTimeout();
    if (transfer != null || fetchDeadline != 0 || awaitsPush || sources.isEmpty()) {
      return;
    }
    acceptorPushes = false;
    fetchDeadline = now + settings.retransmitInterval().toNanos();
    long from = applied + 1;
    Source next = presentSource();
    Message question =
        next.role() == Role.LEARNER
            ? new Message.FetchChosen(from)
            : new Message.FetchAccepted(from);
    effects.add(new Effect.Send(next.node(), next.role(), question));
    effects.add(new Effect.Publish(new ProtocolEvent.CatchingUp(from, next.node())));
  }

  /** How long to wait for this node's acceptor to push a value that is known to be chosen. */
  private long pushTimeout() {
    return settings.retransmitInterval().toNanos() / 2;
  }

  private static Effect.Send toLearner(String to, Message message) {
    return new Effect.Send(to, Role.LEARNER, message);
  }
}
