/**
 * A fleet of agents that keep leases and watches on one member while it restarts. Start with {@link
 * synod.benchmarks.fleet.FleetRun}.
 *
 * <p>Internal API: may change in any release.
 */
package synod.benchmarks.fleet;
