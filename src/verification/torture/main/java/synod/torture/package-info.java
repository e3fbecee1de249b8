/**
 * Torture tests, which inject real faults into a cluster of real processes. Each process is
 * isolated like a separate machine, with its own network namespace, small disk and clock. All
 * resources of a run are named after the run and are removed when it ends. The host's own network
 * is not changed.
 *
 * <p>Internal API: may change in any release.
 */
@NullMarked
package synod.torture;

import org.jspecify.annotations.NullMarked;
