/**
 * Reads and writes keys and values as CSV, TSV, JSON, JSON Lines and Java properties. These classes
 * know nothing of a cluster, and hold only a few rows in memory.
 *
 * <p>Internal API: may change in any release.
 */
package synod.cli.transfer.format;
