/** The ordered byte map under the state machine, with its buffers and checksums. */
package synod.store.backend;
