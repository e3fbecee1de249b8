/**
 * Carries small Paxos messages through Akka's remoting, and finds their receivers through Akka's
 * cluster. Other packages use only {@link synod.node.peer.akka.AkkaTransport}. Two more classes are
 * public, because Akka creates them by their names in {@code actor-system.conf}.
 *
 * <p>A message reaches a remote role as follows:
 *
 * <ol>
 *   <li>{@code AkkaClusterActor} joins the Akka cluster through the seed nodes.
 *   <li>Each node registers its inbox actor with the Receptionist. {@code InboxDirectory} makes a
 *       {@code Route} of each reference that it finds there. An inbox that the Receptionist does
 *       not list within 10 s is addressed by its path.
 *   <li>{@code AkkaRoutes.tell} adds the message to the peer's bundle in the {@code Outbox}. When
 *       the loop has done its queued work, the bundle is sent to the peer's inbox actor, and {@code
 *       akka-serialization-jackson} encodes it as CBOR. {@code PaxosJacksonModule} describes the
 *       records to Jackson. The receiver logs and drops a message that is malformed or lacks a
 *       field.
 *   <li>On the other node, {@code AkkaRoutes.inbox} identifies the sender by the ticket in the
 *       bundle, and passes each message to its role. A ticket is a number that the two nodes have
 *       exchanged when they opened their peer channel.
 *   <li>The next bundle in the other direction confirms the {@code Route}. While a confirmation is
 *       overdue, messages take the peer channel.
 * </ol>
 *
 * <p>The subpackage {@code workaround} holds four workarounds, which you can skip on a first
 * reading.
 *
 * <p>Internal API: may change in any release.
 */
package synod.node.peer.akka;
