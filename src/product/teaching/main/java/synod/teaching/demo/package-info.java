/**
 * The demo, which shows from the events of five real nodes how Paxos survives failures.
 *
 * <p>Internal API: may change in any release.
 */
@NullMarked
package synod.teaching.demo;

import org.jspecify.annotations.NullMarked;
