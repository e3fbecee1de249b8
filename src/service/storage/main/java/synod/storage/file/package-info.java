/**
 * Durable files, directory locks, disk space and storage errors.
 *
 * <p>Internal API: may change in any release.
 */
package synod.storage.file;
