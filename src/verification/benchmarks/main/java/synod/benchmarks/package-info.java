/**
 * The benchmark commands. They run the same workloads alternately on Synod and on etcd, and report
 * the results as tables and JSON. They start the servers that they need, and stop only those
 * servers.
 *
 * <p>Internal API: may change in any release.
 */
package synod.benchmarks;
