/**
 * Benchmark scenarios for throughput, failover and startup.
 *
 * <p>Internal API: may change in any release.
 */
package synod.benchmarks.scenario;
