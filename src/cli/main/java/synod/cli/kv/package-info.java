/**
 * Commands for keys, leases and locks.
 *
 * <p>Internal API: may change in any release.
 */
package synod.cli.kv;
