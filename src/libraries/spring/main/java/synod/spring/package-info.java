/**
 * Leader election and locks for Spring applications. The starter creates these beans from the
 * {@code synod.*} properties.
 */
@NullMarked
package synod.spring;

import org.jspecify.annotations.NullMarked;
