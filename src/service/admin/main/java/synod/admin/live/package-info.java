/**
 * HTTP handlers for status, events, locks and the live page.
 *
 * <p>Internal API: may change in any release.
 */
@NullMarked
package synod.admin.live;

import org.jspecify.annotations.NullMarked;
