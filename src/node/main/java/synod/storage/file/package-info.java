/** Durable files, directory locks, disk space and storage errors. */
package synod.storage.file;
