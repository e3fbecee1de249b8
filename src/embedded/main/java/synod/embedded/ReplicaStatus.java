package synod.embedded;

import java.util.Optional;

/**
 * The state of a replica at one moment.
 *
 * @param ready whether the replica is in contact with a leader and has caught up with it
 * @param leader the name of the latest Paxos leader that the replica knows of. This is unrelated to
 *     the application's own elections
 * @param revision the latest revision that the replica has applied
 */
public record ReplicaStatus(boolean ready, Optional<String> leader, long revision) {}
