/**
 * HTTP handlers for keys, sessions and the Java client's batches.
 *
 * <p>Internal API: may change in any release.
 */
@NullMarked
package synod.api.http.kv;

import org.jspecify.annotations.NullMarked;
