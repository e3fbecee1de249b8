/**
 * Durable files, directory locks, disk space and storage errors.
 *
 * <p>Internal API: may change in any release, except for {@link
 * synod.storage.file.StorageRefusedException}.
 */
package synod.storage.file;
