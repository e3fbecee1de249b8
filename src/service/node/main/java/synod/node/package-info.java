/**
 * Starts and stops a replica. {@link synod.node.Synod} is the entry point.
 *
 * <p>Internal API: may change in any release.
 */
package synod.node;
