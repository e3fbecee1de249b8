/**
 * The thread on which the store serves its clients, and its timers.
 *
 * <p>Internal API: may change in any release.
 */
@NullMarked
package synod.access.loop;

import org.jspecify.annotations.NullMarked;
