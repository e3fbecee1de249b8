/**
 * The budgets that limit the memory of connections, requests and responses.
 *
 * <p>Internal API: may change in any release.
 */
@NullMarked
package synod.access.memory;

import org.jspecify.annotations.NullMarked;
