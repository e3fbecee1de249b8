/**
 * The primitives of the binary encoding that the log, the store and the client protocol use.
 *
 * <p>Internal API: may change in any release.
 */
package synod.model.bytes;
