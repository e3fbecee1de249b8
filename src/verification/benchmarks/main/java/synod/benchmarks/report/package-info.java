/**
 * Measurements, as tables and as JSON.
 *
 * <p>Internal API: may change in any release.
 */
package synod.benchmarks.report;
