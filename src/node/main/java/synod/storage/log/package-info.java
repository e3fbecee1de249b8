/** The acceptor's write-ahead log. */
package synod.storage.log;
