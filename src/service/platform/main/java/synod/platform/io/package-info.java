/**
 * Helpers for sockets and files that the node and the client share.
 *
 * <p>Internal API: may change in any release.
 */
package synod.platform.io;
