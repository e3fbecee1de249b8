/**
 * Key distributions and load generators.
 *
 * <p>Internal API: may change in any release.
 */
package synod.benchmarks.load;
