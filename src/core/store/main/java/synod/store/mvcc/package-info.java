/**
 * Keys, revisions, ranges and transactions.
 *
 * <p>Internal API: may change in any release.
 */
package synod.store.mvcc;
