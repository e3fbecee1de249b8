/** Keys, revisions, ranges and transactions. */
package synod.store.mvcc;
