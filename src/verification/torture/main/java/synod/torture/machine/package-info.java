/**
 * Isolated networks, disks and clocks for the nodes of a torture run.
 *
 * <p>Internal API: may change in any release.
 */
@NullMarked
package synod.torture.machine;

import org.jspecify.annotations.NullMarked;
