/** The exceptions thrown by the Java client. */
@NullMarked
package synod.client.exception;

import org.jspecify.annotations.NullMarked;
