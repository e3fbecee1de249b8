/**
 * An in-memory cluster of production acceptors and proposers in which one rule of Paxos can be
 * broken, to show why the rule is needed.
 *
 * <p>Internal API: may change in any release.
 */
@NullMarked
package synod.teaching.sandbox;

import org.jspecify.annotations.NullMarked;
