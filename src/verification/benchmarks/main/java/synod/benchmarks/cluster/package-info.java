/**
 * The servers under test, with their drivers and faults.
 *
 * <p>Internal API: may change in any release.
 */
package synod.benchmarks.cluster;
