/**
 * Takes, receives and installs snapshots.
 *
 * <p>Internal API: may change in any release.
 */
package synod.storage.snapshot;
