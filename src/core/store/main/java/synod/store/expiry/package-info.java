/**
 * Leases and sessions, which expire in log time.
 *
 * <p>Internal API: may change in any release.
 */
package synod.store.expiry;
