/**
 * The learner's replica with its snapshots, and the reads from it. These classes do not use Akka,
 * so both the actors and the simulator run them.
 *
 * <p>Internal API: may change in any release.
 */
package synod.node.replica;
