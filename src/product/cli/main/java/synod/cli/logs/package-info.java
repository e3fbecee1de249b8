/**
 * Merges the logs of several nodes, and selects their lines.
 *
 * <p>Internal API: may change in any release.
 */
package synod.cli.logs;
