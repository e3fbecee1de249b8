/**
 * Creates the counters and histograms of a node, with the Prometheus client.
 *
 * <p>Internal API: may change in any release.
 */
package synod.node.metrics;
