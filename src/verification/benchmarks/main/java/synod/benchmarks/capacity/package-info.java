/**
 * The capacity benchmark, which fills a cluster with a large data set and then operates it.
 *
 * <p>Internal API: may change in any release.
 */
package synod.benchmarks.capacity;
