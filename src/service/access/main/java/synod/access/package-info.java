/**
 * The {@link synod.access.Store} that every API calls, and the event loop, memory budgets and
 * authentication that the APIs share.
 *
 * <p>Internal API: may change in any release.
 */
@NullMarked
package synod.access;

import org.jspecify.annotations.NullMarked;
