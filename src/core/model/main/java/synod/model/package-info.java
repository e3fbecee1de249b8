/** The values that applications exchange with the store: keys, ranges, changes and reports. */
@NullMarked
package synod.model;

import org.jspecify.annotations.NullMarked;
