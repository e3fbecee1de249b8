/** The client as a typed actor, and an implementation of Akka's coordination lease. */
@NullMarked
package synod.akka;

import org.jspecify.annotations.NullMarked;
