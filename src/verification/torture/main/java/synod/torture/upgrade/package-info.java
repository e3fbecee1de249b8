/**
 * The check of {@code scripts/dev/upgrade}, which upgrades and rolls back clusters of real
 * processes between two builds. It reaches the nodes only through their supported interfaces.
 * {@link synod.torture.upgrade.KilledClusterRecorder} records the data of such a cluster for later
 * builds.
 *
 * <p>Internal API: may change in any release.
 */
@NullMarked
package synod.torture.upgrade;

import org.jspecify.annotations.NullMarked;
