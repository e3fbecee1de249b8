/**
 * Types that the client APIs use to describe a response that is read from a view in slices.
 *
 * <p>Internal API: may change in any release.
 */
@NullMarked
package synod.access.read;

import org.jspecify.annotations.NullMarked;
