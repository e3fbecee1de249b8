/** The primitives of the binary encoding that the log, the store and the client protocol use. */
package synod.bytes;
