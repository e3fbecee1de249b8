/**
 * The state that a node's actors share, and on which safety, admission and the roles depend. Each
 * value has one writer, which its class names, and any thread may read it.
 *
 * <p>Internal API: may change in any release.
 */
package synod.node.state;
