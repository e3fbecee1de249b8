/**
 * HTTP requests, responses, parameters and errors.
 *
 * <p>Internal API: may change in any release.
 */
@NullMarked
package synod.api.http.io;

import org.jspecify.annotations.NullMarked;
