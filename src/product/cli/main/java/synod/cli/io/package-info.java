/**
 * Output, exit codes and errors of commands.
 *
 * <p>Internal API: may change in any release.
 */
package synod.cli.io;
