/**
 * HTTP handlers for keys, transactions, leases, sessions and watches.
 *
 * <p>Internal API: may change in any release.
 */
package synod.http.kv;
