/**
 * The live page: its files, and its feeds of events, locks and permissions. {@link
 * synod.page.PageRoutes} lists them, and the page's own code is in the resources.
 *
 * <p>Internal API: may change in any release.
 */
@NullMarked
package synod.page;

import org.jspecify.annotations.NullMarked;
