/**
 * The context, supervision and scheduling that a node's actors share.
 *
 * <p>Internal API: may change in any release.
 */
package synod.node.runtime;
