/**
 * The search for a linearization of a history, independent of any particular model.
 *
 * <p>Internal API: may change in any release.
 */
@NullMarked
package synod.checker.search;

import org.jspecify.annotations.NullMarked;
