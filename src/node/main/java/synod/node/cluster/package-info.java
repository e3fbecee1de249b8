/**
 * The actors that form a cluster, change its members and maintain it.
 *
 * <p>Internal API: may change in any release.
 */
package synod.node.cluster;
