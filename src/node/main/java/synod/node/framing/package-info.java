/**
 * Protects the Akka port from malformed and unfinished frames.
 *
 * <p>Internal API: may change in any release.
 */
package synod.node.framing;
