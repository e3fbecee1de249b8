/** Takes, receives and installs snapshots. */
package synod.storage.snapshot;
