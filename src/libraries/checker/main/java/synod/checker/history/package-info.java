/**
 * Recorded operations and their file format.
 *
 * <p>Internal API: may change in any release.
 */
@NullMarked
package synod.checker.history;

import org.jspecify.annotations.NullMarked;
