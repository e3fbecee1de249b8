/**
 * Streams backups to clients of the HTTP API and of etcd's API.
 *
 * <p>Internal API: may change in any release.
 */
package synod.server.backup;
