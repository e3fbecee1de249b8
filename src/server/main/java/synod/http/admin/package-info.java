/**
 * HTTP handlers for chaos, members, backups, health and metrics.
 *
 * <p>Internal API: may change in any release.
 */
package synod.http.admin;
