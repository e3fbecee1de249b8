/**
 * The contents of a log entry and their encoding.
 *
 * <p>Internal API: may change in any release.
 */
@NullMarked
package synod.store.log;

import org.jspecify.annotations.NullMarked;
