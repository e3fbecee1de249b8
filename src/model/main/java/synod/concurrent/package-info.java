/**
 * Helpers for concurrent code.
 *
 * <p>Internal API: may change in any release.
 */
@NullMarked
package synod.concurrent;

import org.jspecify.annotations.NullMarked;
