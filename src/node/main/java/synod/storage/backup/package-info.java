/**
 * Writes and reads backups, which have the format of etcd's snapshot files.
 *
 * <p>Internal API: may change in any release.
 */
package synod.storage.backup;
