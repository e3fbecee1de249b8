/**
 * The ordered byte map under the state machine, with its buffers and checksums.
 *
 * <p>Internal API: may change in any release.
 */
package synod.store.backend;
