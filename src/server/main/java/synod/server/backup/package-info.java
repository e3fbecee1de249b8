/**
 * Sends backups to the clients of both interfaces.
 *
 * <p>Internal API: may change in any release.
 */
package synod.server.backup;
