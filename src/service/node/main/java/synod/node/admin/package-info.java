/**
 * The administration of a running node, without the actors that carry it out.
 *
 * <p>Internal API: may change in any release.
 */
package synod.node.admin;
