package synod.paxos.learner;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import synod.paxos.Configuration;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.paxos.PaxosSettings;
import synod.paxos.ProtocolEvent;
import synod.paxos.Role;
import synod.paxos.Snapshot;

/**
 * Fetches the chosen values that a learner lacks. It asks one source at a time: the local acceptor,
 * then the other learners, then the other acceptors. If a peer offers a snapshot instead of values,
 * a {@link SnapshotTransfer} fetches it.
 *
 * <p>A learner's response consists of several {@link ValueParts parts}. As soon as the first part
 * can be applied, the next range of slots is requested, so the source is not idle while the
 * remaining parts are applied. Invariant: unless a request has timed out, at most two responses are
 * in flight.
 */
final class CatchUp {
  /**
   * Number of consecutive responses from a remote acceptor after which the learners are tried
   * again.
   */
  static final int ACCEPTOR_ANSWERS = 8;

  private final String node;
  private final boolean hasAcceptor;
  private final PaxosSettings settings;
  private final Snapshots snapshots;
  private final FetchTimeouts timeouts;

  /** The roles to fetch from. They are tried in turn, starting at index {@code source}. */
  private final List<Source> sources = new ArrayList<>();

  private int source;

  /**
   * Whether the local acceptor is pushing its entries to the learner. If so, the learner waits
   * briefly for a missing entry before fetching it.
   */
  private boolean acceptorPushes;

  /** The highest slot whose value was dropped for lack of room. It will not be pushed again. */
  private long droppedUpTo;

  private State state = new Idle();

  /**
   * The last slot of the latest response. More parts are expected while this slot is above {@code
   * applied}.
   */
  private long expectedUpTo;

  private long applied;

  /** The time at which the next expected part of a response is considered lost. */
  private long partDeadline;

  private int acceptorAnswers;

  /** The number of consecutive responses that contained no new values. */
  private int uselessAnswers;

  /** When the next slot was first found missing; 0 if it is not missing. */
  private long missingSince;

  /** The peer that last supplied values or a snapshot, and when it did; null if none has. */
  private @Nullable Supply supply;

  /** What the learner waits for. Only an idle learner sends a new request. */
  private sealed interface State {}

  /** No request is unanswered, although parts of the latest response may still arrive. */
  private record Idle() implements State {}

  /** The current source has been asked for values. */
  private record Asking(long deadline) implements State {}

  /** A snapshot is being fetched or installed. */
  private record Downloading(SnapshotTransfer transfer) implements State {}

  /** A download has failed, and the next source is asked after a pause. */
  private record Pausing(long until) implements State {}

  private record Supply(String peer, long time) {}

  private record Source(String node, Role role) {}

  CatchUp(
      String node,
      boolean hasAcceptor,
      Configuration configuration,
      PaxosSettings settings,
      Snapshots snapshots) {
    this.node = node;
    this.hasAcceptor = hasAcceptor;
    this.settings = settings;
    this.snapshots = snapshots;
    this.timeouts = new FetchTimeouts(settings);
    findSources(configuration);
  }

  // Sources

  /**
   * Switches to the members of the next epoch. A learner that is still behind keeps its current
   * source, because the members of the next epoch may already have left the cluster.
   */
  void enter(Configuration next, boolean isBehind) {
    Optional<Source> kept =
        isBehind && !sources.isEmpty() ? Optional.of(currentSource()) : Optional.empty();
    findSources(next);
    kept.ifPresent(this::select);
  }

  /**
   * Handles a report that a peer's learner is ahead. If the peer is not a known source, it belongs
   * to a later epoch and becomes the current source.
   */
  void peerIsAhead(String peer) {
    Source sender = new Source(peer, Role.LEARNER);
    if (!sources.contains(sender)) {
      select(sender);
    }
  }

  private void findSources(Configuration configuration) {
    sources.clear();
    if (hasAcceptor) {
      sources.add(new Source(node, Role.ACCEPTOR));
    }
    addPeers(configuration.learners(), Role.LEARNER);
    addPeers(configuration.quorums().acceptors(), Role.ACCEPTOR);
  }

  private void addPeers(Set<String> nodes, Role role) {
    nodes.stream()
        .filter(peer -> !peer.equals(node))
        .forEach(peer -> sources.add(new Source(peer, role)));
  }

  private Source currentSource() {
    return sources.get(Math.floorMod(source, sources.size()));
  }

  /**
   * Selects the source to fetch from. An unknown source is added to the list until the epoch ends.
   */
  private void select(Source wanted) {
    if (!sources.contains(wanted)) {
      sources.add(wanted);
    }
    source = sources.indexOf(wanted);
  }

  // Values

  /**
   * Requests the missing slots from the current source, except for slots that are already in
   * transit.
   */
  void fetch(long missing, long chosenUpTo, long now, List<Effect> effects) {
    if (missingSince == 0) {
      missingSince = now;
    }
    boolean awaitsPush =
        acceptorPushes && missing > droppedUpTo && now - missingSince < pushTimeout();
    long from = Math.max(missing, expectedUpTo + 1);
    boolean isWaiting = !(state instanceof Idle) || awaitsPush;
    if (isWaiting || from > chosenUpTo || sources.isEmpty()) {
      return;
    }
    acceptorPushes = false;
    Source next = currentSource();
    state = new Asking(now + timeouts.of(next.node()));
    if (next.role() == Role.LEARNER) {
      timeouts.asked(next.node(), now);
      effects.add(new Effect.ToLearner(next.node(), new Message.FetchChosen(from)));
    } else {
      effects.add(new Effect.ToAcceptor(next.node(), new Message.FetchAccepted(from)));
    }
    effects.add(new Effect.Publish(new ProtocolEvent.CatchingUp(from, next.node())));
  }

  void nothingMissing() {
    timeouts.caughtUp();
    missingSince = 0;
  }

  void dropped(long slot) {
    droppedUpTo = Math.max(droppedUpTo, slot);
  }

  void localAcceptorPushed() {
    acceptorPushes = true;
  }

  /**
   * Handles entries that an acceptor has pushed or sent in response to a fetch.
   *
   * @param helped whether the entries allowed the learner to apply more slots
   */
  void entriesArrived(String peer, boolean helped) {
    if (!helped) {
      refused(new Source(peer, Role.ACCEPTOR));
      return;
    }
    uselessAnswers = 0;
    endRequest();
    // An acceptor sends only one part per round trip, so periodically go back to the learners.
    if (!peer.equals(node) && ++acceptorAnswers % ACCEPTOR_ANSWERS == 0) {
      sources.stream().filter(s -> s.role() == Role.LEARNER).findFirst().ifPresent(this::select);
    }
  }

  /**
   * Handles one part of a learner's response. Duplicate and out-of-order parts have no effect.
   *
   * @param helped whether the part allowed the learner to apply more slots
   */
  void valuesArrived(String peer, Message.ChosenValues part, boolean helped, long now) {
    if (part.values().isEmpty()) {
      noValues(peer, now);
    }
    if (!helped) {
      return;
    }
    uselessAnswers = 0;
    acceptorPushes = false;
    supply = new Supply(peer, now);
    if (part.upTo() > expectedUpTo) {
      select(new Source(peer, Role.LEARNER));
      expectedUpTo = part.upTo();
      timeouts.answered(peer, now);
      endRequest();
    }
    partDeadline = now + timeouts.of(peer);
    if (state instanceof Asking) {
      state = new Asking(partDeadline); // The next response queues after this part.
    }
  }

  /** Handles a learner's response that contains no values. */
  private void noValues(String peer, long now) {
    timeouts.answered(peer, now);
    refused(new Source(peer, Role.LEARNER));
  }

  /** Selects the next source if the current source has none of the missing values. */
  private void refused(Source sender) {
    if (state instanceof Asking
        && sender.equals(currentSource())
        && ++uselessAnswers < sources.size()) {
      nextSource();
    } // If all sources have been tried, the next round starts when this fetch times out.
  }

  private void nextSource() {
    source++;
    endRequest();
  }

  private void endRequest() {
    if (state instanceof Asking) {
      state = new Idle();
    }
  }

  /** Records that the learner has applied every slot up to the given slot. */
  void applied(long slot, List<Effect> effects) {
    if (state instanceof Downloading download && download.transfer().snapshot().slot() <= slot) {
      drop("the log caught up first", effects);
    }
    missingSince = 0;
    applied = slot;
  }

  /** When {@link #tick} or {@link #fetch} is next due; {@link Long#MAX_VALUE} if neither is. */
  long wakeUpAt() {
    if (state instanceof Downloading download) {
      return download.transfer().retransmitAt();
    }
    if (state instanceof Pausing pause) {
      return pause.until();
    }
    if (expectedUpTo > applied) {
      return partDeadline;
    }
    if (state instanceof Asking request) {
      return request.deadline();
    }
    return missingSince != 0 ? missingSince + pushTimeout() : Long.MAX_VALUE;
  }

  /** Moves on to the next source if the current source has timed out. */
  void tick(long now, List<Effect> effects) {
    if (expectedUpTo > applied
        ? now >= partDeadline
        : state instanceof Asking request && now >= request.deadline()) {
      expectedUpTo = 0;
      uselessAnswers = 0;
      nextSource();
    }
    if (state instanceof Pausing pause && now >= pause.until()) {
      state = new Idle();
    } else if (state instanceof Downloading && now >= transfer().retransmitAt()) {
      effects.addAll(transfer().retransmit(now));
      if (transfer().isTimedOut(now)) {
        fail("no answer", now, effects);
      }
    }
  }

  /** How long to wait for the local acceptor to push a value that is known to be chosen. */
  private long pushTimeout() {
    return settings.retransmitInterval().toNanos() / 2;
  }

  // Snapshots

  /** The peer whose snapshot is being fetched. */
  String snapshotSource() {
    return transfer().peer();
  }

  /**
   * Continues with the peer whose snapshot was just installed, because it keeps the later slots.
   */
  void installedFrom(String peer, long now) {
    supply = new Supply(peer, now);
    select(new Source(peer, Role.LEARNER));
  }

  /**
   * Starts to fetch a snapshot, unless a transfer is already running or another peer probably still
   * has the missing values. One late response of that peer must not cause a long transfer, so the
   * learner waits for it as long as the transfer would take.
   */
  void offered(String peer, Snapshot snapshot, long now, List<Effect> effects) {
    if (state instanceof Downloading) {
      return;
    }
    if (supply != null
        && !supply.peer().equals(peer)
        && now - supply.time() < SnapshotTransfer.nanosFor(snapshot.bytes())) {
      noValues(peer, now);
      return;
    }
    supply = null;
    long writtenBytes = snapshots.writtenBytes(snapshot);
    timeouts.answered(peer, now);
    SnapshotTransfer transfer =
        new SnapshotTransfer(peer, snapshot, writtenBytes, settings, timeouts);
    state = new Downloading(transfer);
    expectedUpTo = 0;
    uselessAnswers = 0;
    effects.add(
        new Effect.Publish(
            new ProtocolEvent.SnapshotFetchStarted(
                snapshot.slot(), snapshot.bytes(), writtenBytes, peer)));
    effects.addAll(transfer.advance(now));
  }

  void part(String peer, Message.SnapshotPart part, long now, List<Effect> effects) {
    if (isFetchingFrom(peer, part.snapshot())) {
      effects.addAll(transfer().part(part, now));
    }
  }

  /** Handles a peer's report that it has deleted a snapshot. */
  void gone(String peer, Snapshot snapshot, long now, List<Effect> effects) {
    if (isFetchingFrom(peer, snapshot)) {
      fail("the peer no longer has it", now, effects);
    }
  }

  List<Effect> snapshotPartWritten(Snapshot snapshot, long upTo, long now) {
    return isFetching(snapshot) ? transfer().partWritten(upTo, now) : List.of();
  }

  List<Effect> snapshotFailed(Snapshot snapshot, String reason, long now) {
    List<Effect> effects = new ArrayList<>();
    if (isFetching(snapshot)) {
      fail(reason, now, effects);
    }
    return effects;
  }

  boolean isFetching(Snapshot snapshot) {
    return state instanceof Downloading && transfer().snapshot().equals(snapshot);
  }

  private boolean isFetchingFrom(String peer, Snapshot snapshot) {
    return isFetching(snapshot) && transfer().peer().equals(peer);
  }

  /** The running transfer. Valid only while {@link Downloading}. */
  private SnapshotTransfer transfer() {
    return ((Downloading) state).transfer();
  }

  /**
   * Ends a download that has failed for any reason. Its peer may offer the same snapshot again, so
   * the learner pauses and then asks the source after that peer.
   */
  private void fail(String reason, long now, List<Effect> effects) {
    select(new Source(snapshotSource(), Role.LEARNER));
    drop(reason, effects);
    nextSource();
    state = new Pausing(now + settings.retransmitInterval().toNanos());
  }

  private void drop(String reason, List<Effect> effects) {
    SnapshotTransfer dropped = transfer();
    effects.add(
        new Effect.Publish(
            new ProtocolEvent.SnapshotFetchAborted(
                dropped.snapshot().slot(), dropped.peer(), reason)));
    state = new Idle();
  }
}
