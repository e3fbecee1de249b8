/** The values that applications exchange with the store: keys, ranges, changes and transactions. */
@NullMarked
package synod.model;

import org.jspecify.annotations.NullMarked;
