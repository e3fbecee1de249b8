/**
 * Connects a command to a running cluster.
 *
 * <p>Internal API: may change in any release.
 */
package synod.cli.remote;
