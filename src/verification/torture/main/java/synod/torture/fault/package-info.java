/**
 * The faults of a torture run, and their schedule.
 *
 * <p>Internal API: may change in any release.
 */
@NullMarked
package synod.torture.fault;

import org.jspecify.annotations.NullMarked;
