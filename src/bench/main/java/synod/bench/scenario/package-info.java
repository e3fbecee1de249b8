/**
 * Benchmark scenarios for throughput, failover, recovery, soak tests and watches.
 *
 * <p>Internal API: may change in any release.
 */
package synod.bench.scenario;
