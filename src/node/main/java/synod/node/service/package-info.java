/**
 * The entry points to a node for code outside its actors.
 *
 * <p>Internal API: may change in any release.
 */
package synod.node.service;
