/** Throughput, failover, recovery, soak and watch runs. */
package synod.bench.scenario;
