/**
 * The peer transport: binary Paxos messages over dedicated TCP connections, and the event loop that
 * serves them. Akka remoting carries infrequent messages, and all messages while no such connection
 * is open.
 *
 * <p>Internal API: may change in any release.
 */
package synod.wire;
