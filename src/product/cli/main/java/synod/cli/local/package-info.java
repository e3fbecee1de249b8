/**
 * A cluster of processes on this machine.
 *
 * <p>Internal API: may change in any release.
 */
package synod.cli.local;
