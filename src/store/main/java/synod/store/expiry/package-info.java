/** Leases and sessions, which expire in log time. */
package synod.store.expiry;
