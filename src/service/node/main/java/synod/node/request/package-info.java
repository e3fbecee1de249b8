/**
 * The only way into the gateway role, {@link synod.node.request.RequestService}, and its admission
 * checks.
 *
 * <p>On its way from the client's socket to the response, a write crosses the following queues. The
 * node of each queue and the thread that serves it are in parentheses.
 *
 * <ol>
 *   <li>The socket, and the connections' turns in {@code TimeSliceScheduler} (the client's node;
 *       {@code clients-NODE}). The server reads and parses the request. If memory is short, the
 *       request waits in {@code RequestMemory}. A large or compressed request of etcd's API or the
 *       Java client is parsed by {@code synod.readers}, after a wait in {@code ParserQueue}.
 *   <li>{@code RequestHandoff} (the client's node; {@code synod-NODE}). The request changes
 *       threads, together with the others of the same turn.
 *   <li>{@code RequestQueue}, announced in the gateway's mailbox (the client's node; {@code
 *       synod-NODE}). The gateway takes the request.
 *   <li>The waiting writes of {@code WriteBatcher} (the client's node; {@code synod-NODE}). The
 *       gateway's next flush sends {@code Submit}, if it may have another batch in flight. Two may
 *       be in flight at once, and up to 32 with short pauses between them.
 *   <li>The transport, and the proposer's mailbox (the leader's node; {@code synod-NODE}). The
 *       proposer queues the batch.
 *   <li>The submissions of {@code PipelinedPhase2} (the leader's node; {@code synod-NODE}). The
 *       proposer's next flush sends {@code Accept}, if it may open another slot.
 *   <li>The transport, and the acceptor's mailbox (each acceptor's node; {@code synod-NODE}). The
 *       acceptor decides, and its {@code RolePersister} keeps the reply.
 *   <li>The writes of {@code WalWriter} (each acceptor's node; {@code acceptor-log-NODE}). All
 *       queued records are written with one sync.
 *   <li>The acceptor's mailbox (each acceptor's node; {@code synod-NODE}). {@code Written} releases
 *       {@code Accepted} to the leader, and the entry to the local learner.
 *   <li>The transport, and the proposer's mailbox (the leader's node; {@code synod-NODE}). With a
 *       quorum of votes, the proposer sends {@code Chosen}. The learner of the client's node need
 *       not wait for it, if enough acceptors have sent it {@code Voted}.
 *   <li>The transport, and the learner's mailbox (each learner's node; {@code synod-NODE}, or
 *       {@code synod.storage-dispatcher} if the entry is large or reads the disk). The learner
 *       applies the entry. The changes wait in {@code WriteQueue} for RocksDB, but the response
 *       does not.
 *   <li>The gateway's mailbox (the client's node; {@code synod-NODE}). The gateway matches the
 *       result with the request.
 *   <li>{@code RequestHandoff}, and the connection's turn to write (the client's node; {@code
 *       clients-NODE}). The server sends the response.
 * </ol>
 *
 * <p>A message between two roles of one node goes straight to the mailbox. Between nodes, it waits
 * in the sender's connection or in Akka's outbound queue. With the transport {@code akka}, {@code
 * synod.selector-dispatcher} receives it. While the acceptor or the learner is on a storage thread,
 * its messages wait in {@code WaitingMessages}.
 *
 * <p>Internal API: may change in any release.
 */
package synod.node.request;
