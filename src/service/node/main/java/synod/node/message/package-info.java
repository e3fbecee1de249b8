/**
 * The protocols of a node's actors.
 *
 * <p>Internal API: may change in any release.
 */
package synod.node.message;
