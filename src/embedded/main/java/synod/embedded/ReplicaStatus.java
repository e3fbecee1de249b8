package synod.embedded;

import java.util.Optional;

/**
 * The state of a replica at one moment.
 *
 * @param ready whether the replica is in contact with a leader and has caught up with it, and has
 *     its vote if it should have one. The next replica may be restarted only then
 * @param leader the name of the latest Paxos leader that the replica knows of. This is unrelated to
 *     the application's own elections
 * @param revision the latest revision that the replica has applied
 * @param notReady why the replica is not ready; empty if it is ready
 * @param failure why the replica has stopped permanently, for example because its disk failed. Only
 *     a restart can help then. Empty if the replica works or was closed by the application
 */
public record ReplicaStatus(
    boolean ready,
    Optional<String> leader,
    long revision,
    Optional<String> notReady,
    Optional<String> failure) {}
