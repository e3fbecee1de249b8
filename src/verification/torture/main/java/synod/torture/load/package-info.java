/**
 * The interface between a torture run and the clients of each API.
 *
 * <p>Internal API: may change in any release.
 */
@NullMarked
package synod.torture.load;

import org.jspecify.annotations.NullMarked;
