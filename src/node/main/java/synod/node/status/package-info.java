/**
 * The status and events that a node publishes to observers.
 *
 * <p>Internal API: may change in any release.
 */
package synod.node.status;
