/**
 * The client's clock, timers and callback threads.
 *
 * <p>Internal API: may change in any release.
 */
@NullMarked
package synod.client.thread;

import org.jspecify.annotations.NullMarked;
