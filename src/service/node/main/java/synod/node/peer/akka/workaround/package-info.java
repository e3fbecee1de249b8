/**
 * Four workarounds for Akka's remoting. {@code PlainEngines} keeps unauthenticated clients away
 * from Akka, {@code BoundedJacksonSerializer} limits the memory that a message can claim, {@code
 * AkkaSockets} releases stalled sockets, and {@code RemotingExecutors} avoids thread switches.
 *
 * <p>Each class relies on undocumented behavior, which {@code docs/reference/dependencies.md}
 * lists. Only the parent package uses these classes.
 *
 * <p>Internal API: may change in any release.
 */
package synod.node.peer.akka.workaround;
