/**
 * Writes and reads backups, which use etcd's snapshot file format.
 *
 * <p>Internal API: may change in any release.
 */
package synod.storage.backup;
