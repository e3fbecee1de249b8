/** Protects the Akka port from malformed and unfinished frames. */
package synod.node.framing;
