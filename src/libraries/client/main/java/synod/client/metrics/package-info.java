/**
 * Micrometer metrics of the Java client. To use this package, add {@code micrometer-core} to the
 * application's dependencies.
 */
@NullMarked
package synod.client.metrics;

import org.jspecify.annotations.NullMarked;
