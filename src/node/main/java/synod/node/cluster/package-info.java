/** The actors that form a cluster, change its members and maintain it. */
package synod.node.cluster;
