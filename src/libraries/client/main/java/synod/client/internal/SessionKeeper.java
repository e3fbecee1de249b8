package synod.client.internal;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import synod.model.Reason;
import synod.model.internal.Command;
import synod.model.internal.KvLimits;
import synod.model.internal.Result;
import synod.model.request.Operation;
import synod.model.request.Outcome;

/**
 * Manages the client's session: opens it for the first write, keeps it alive while there are
 * writes, closes it after a long idle period, and replaces it if it expires. Confined to the
 * client's thread.
 */
final class SessionKeeper {
  /** How many times {@link #keepAlive} must be called per session TTL. */
  static final int KEEP_ALIVES_PER_TTL = 10;

  private static final int IDLE_TTLS = 5;
  private static final Duration OPENING = Duration.ofSeconds(10);

  private final Duration ttl;
  private final LongSupplier clock;
  private final Consumer<Call> begin;
  private final Consumer<Outcome.Refused> refused;
  private @Nullable ClientSession session;
  private boolean opening;
  private boolean keepingAlive;
  private long usedAt;

  /**
   * @param begin sends a call
   * @param refused called with the reason when the store refuses a session
   */
  SessionKeeper(
      Duration ttl, LongSupplier clock, Consumer<Call> begin, Consumer<Outcome.Refused> refused) {
    this.ttl = ttl;
    this.clock = clock;
    this.begin = begin;
    this.refused = refused;
  }

  /** The session for new writes; empty while it is being opened. */
  Optional<ClientSession> forNewWrites(long now) {
    usedAt = now;
    // Replace a session that may be about to expire: a write in an expired session has an unknown
    // outcome, and a new session is cheap.
    if (session != null && now - session.heardAt() > ttl.toNanos() / 3 * 2) {
      session = null;
    }
    if (session == null && !opening) {
      opening = true;
      Command open = new Command.OpenSession(ttl.toMillis());
      begin.accept(new Call(new Operation.Write(open), now + OPENING.toNanos(), this::onOpened));
    }
    return Optional.ofNullable(session);
  }

  private void onOpened(Outcome outcome) {
    opening = false;
    if (outcome instanceof Outcome.Written written) {
      if (written.result() instanceof Result.SessionOpened opened) {
        session = new ClientSession(opened.session(), clock.getAsLong());
      } else {
        String why =
            "too many sessions are open, for this client or in total: list them with"
                + " \"synod sessions\", and close a client's with \"synod sessions --close --client ADDRESS\"";
        refused.accept(new Outcome.Refused(Reason.OVERLOADED, why));
      }
    } else if (outcome instanceof Outcome.Refused refusal
        && ClientErrorMapper.isPermanent(refusal)) {
      refused.accept(refusal);
    }
    // Any other outcome means that no node responded in time. The next flush tries to open a
    // session again if writes are still waiting.
  }

  /**
   * Converts session-related results to ordinary outcomes, so that the caller does not have to
   * handle sessions.
   */
  Outcome onResult(Call call, Outcome.Written written) {
    Result result = written.result();
    if (result instanceof Result.SessionExpired) {
      if (session == call.session()) {
        session = null;
      }
      return new Outcome.Unknown("the write may or may not be applied: the session expired");
    }
    if (call.session() != null) {
      call.session().heard(clock.getAsLong());
    }
    if (result instanceof Result.AlreadyAcknowledged) {
      return new Outcome.Unknown("the write may or may not be applied: its result was forgotten");
    }
    if (result instanceof Result.OutsideWindow) {
      return new Outcome.Refused(
          Reason.INVALID,
          "the write was not applied, because an earlier write of its session, "
              + KvLimits.SESSION_WINDOW
              + " or more writes before it, had no answer yet. Send it again");
    }
    return written;
  }

  /** Makes the next write open a new session. */
  void forget() {
    session = null;
  }

  /** Keeps the session alive while it is in use, and closes it when idle. */
  void keepAlive(long now) {
    if (session == null) {
      return;
    }
    if (now - usedAt > ttl.toNanos() * IDLE_TTLS) {
      close(now + ttl.toNanos() / KEEP_ALIVES_PER_TTL, outcome -> {});
    } else if (now - session.heardAt() >= ttl.toNanos() / 4 && !keepingAlive && session.hasRoom()) {
      keepingAlive = true;
      send(
          session,
          new Command.KeepAlive(),
          now + ttl.toNanos() / 4,
          outcome -> keepingAlive = false);
    }
  }

  /**
   * Closes the session, if there is one.
   *
   * @param whenDone called with the store's response, or at the deadline
   * @return true if a request was sent, in which case {@code whenDone} will be called
   */
  boolean close(long deadline, Consumer<Outcome> whenDone) {
    ClientSession last = session;
    if (last == null || !last.hasRoom()) {
      return false;
    }
    send(last, new Command.CloseSession(), deadline, whenDone);
    session = null;
    return true;
  }

  private void send(ClientSession in, Command command, long deadline, Consumer<Outcome> whenDone) {
    Call call = new Call(new Operation.Write(command), deadline, whenDone);
    call.enter(in);
    begin.accept(call);
  }
}
