/**
 * Throughput, failover, recovery, soak and watch runs.
 *
 * <p>Internal API: may change in any release.
 */
package synod.bench.scenario;
