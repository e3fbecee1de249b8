/** HTTP handlers for keys, transactions, leases, sessions and watches. */
package synod.http.kv;
