/**
 * Synod's own HTTP API and its routes.
 *
 * <p>Internal API: may change in any release.
 */
@NullMarked
package synod.api.http;

import org.jspecify.annotations.NullMarked;
