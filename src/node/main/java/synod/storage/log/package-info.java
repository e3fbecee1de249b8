/**
 * The acceptor's write-ahead log.
 *
 * <p>Internal API: may change in any release.
 */
package synod.storage.log;
