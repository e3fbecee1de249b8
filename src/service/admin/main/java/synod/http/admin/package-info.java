/**
 * HTTP handlers for chaos, members, backups, health and metrics.
 *
 * <p>Internal API: may change in any release.
 */
@NullMarked
package synod.http.admin;

import org.jspecify.annotations.NullMarked;
