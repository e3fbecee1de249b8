package synod.model.internal;

import java.util.Optional;

/**
 * The table of all {@linkplain Command commands}, with the properties that do not depend on a
 * command's fields. Quotas, logs and metrics read this table instead of listing commands.
 *
 * <p>To add a command:
 *
 * <ol>
 *   <li>Declare its kind here, with the next code, a new {@link FeatureLevel} and its effect. An
 *       older replica would stop at the unknown command, so gateways refuse it until the cluster
 *       has this level. A new cluster starts at feature level 1, so run {@code synod finalize}
 *       before you try the command.
 *   <li>Declare its record in {@link Command}. A command that keeps something other than keys in
 *       memory, as {@code GrantLease} does, must also count it in {@code Admission}. No test checks
 *       this.
 *   <li>Implement it in the four files that no longer compile: {@code KvLimits}, {@code
 *       AccessCheck}, {@code KvCommandCodec} and {@code CommandExecutor}. In each of them, {@code
 *       put} is the example to follow. A new kind of {@link Result} also needs an encoding in
 *       {@code ResultCodec} and a meaning in {@code WriteResult}.
 *   <li>Declare it in {@code SynodClient} as a {@code default} method that throws {@code
 *       UnsupportedOperationException}, because a released interface gains no abstract methods.
 *       Override it as {@code delete} is overridden.
 *   <li>Test its effect in {@code KvStateMachineTest}, and add it to the store's random tests in
 *       {@code Script} and {@code Model}. {@code EveryCommandTest} and {@code
 *       EveryClientMethodTest} find the new command by themselves.
 * </ol>
 *
 * <p>If you change an existing command, keep its old behavior until the cluster's version is
 * raised.
 */
public enum CommandKind {
  // A new command takes the code after the highest one.
  PUT(1, 1, Effect.ADDS),
  DELETE(2, 1, Effect.REMOVES),
  OPEN_SESSION(3, 1, Effect.SESSION),
  KEEP_ALIVE(4, 1, Effect.SESSION),
  CLOSE_SESSION(5, 1, Effect.SESSION),
  RAISE_VERSION(6, 1, Effect.MAINTENANCE),
  COMPACT(7, 1, Effect.COMPACTS),
  REPORT_STATE(8, 1, Effect.MAINTENANCE),
  TRANSACT(10, 1, Effect.ADDS),
  GRANT_LEASE(11, 1, Effect.ADDS),
  RENEW_LEASES(12, 1, Effect.RENEWS),
  REVOKE_LEASE(13, 1, Effect.REMOVES),
  TICK(14, 1, Effect.MAINTENANCE),
  SET_ACCESS(15, 1, Effect.USERS),
  AUTHORIZED(16, 1, Effect.MAINTENANCE),
  CONFIGURE(17, 1, Effect.MAINTENANCE),
  PUBLISH(19, 1, Effect.MAINTENANCE);

  /** What a command does to the store. */
  public enum Effect {
    /** May create or enlarge keys or leases, so the quota applies. */
    ADDS,
    /** Only deletes keys or leases, so it is accepted even if the quota is used up. */
    REMOVES,
    /** Renews leases. Clients send such a command by themselves. */
    RENEWS,
    /** Discards history. */
    COMPACTS,
    /** Opens, renews or closes a session. */
    SESSION,
    /** Changes the users and roles. */
    USERS,
    /** Changes no keys, leases or users. */
    MAINTENANCE
  }

  private static final CommandKind[] ALL = values();

  private final int code;
  private final int featureLevel;
  private final Effect effect;

  CommandKind(int code, int featureLevel, Effect effect) {
    this.code = code;
    this.featureLevel = featureLevel;
    this.effect = effect;
  }

  /** Returns the kind that has a {@link #code}; empty if this release knows none. */
  public static Optional<CommandKind> withCode(int code) {
    for (CommandKind kind : ALL) {
      if (kind.code == code) {
        return Optional.of(kind);
      }
    }
    return Optional.empty();
  }

  /** The first byte of the encoded command. It is stored in logs, and must never be reassigned. */
  public int code() {
    return code;
  }

  /** The lowest {@link FeatureLevel} of a cluster that accepts the command. */
  public int featureLevel() {
    return featureLevel;
  }

  public Effect effect() {
    return effect;
  }
}
