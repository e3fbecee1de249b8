/**
 * HTTP handlers for chaos, members, backups, health and metrics.
 *
 * <p>Internal API: may change in any release.
 */
@NullMarked
package synod.admin.http;

import org.jspecify.annotations.NullMarked;
