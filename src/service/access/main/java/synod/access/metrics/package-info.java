/**
 * The counters that the client APIs update for every request. They use no metrics library, and are
 * read only when the node is scraped.
 *
 * <p>Internal API: may change in any release.
 */
@NullMarked
package synod.access.metrics;

import org.jspecify.annotations.NullMarked;
