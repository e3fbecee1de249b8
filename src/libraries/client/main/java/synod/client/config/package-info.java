/** The settings of the Java client. */
@NullMarked
package synod.client.config;

import org.jspecify.annotations.NullMarked;
