/**
 * The ordered byte map that stores the state machine's data, with its write buffers and checksums.
 *
 * <p>Internal API: may change in any release.
 */
package synod.store.backend;
