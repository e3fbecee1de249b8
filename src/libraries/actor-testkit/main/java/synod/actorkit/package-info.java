/** Runs Synod's role actors in Akka's actor test kit, with manual time and a controlled network. */
@NullMarked
package synod.actorkit;

import org.jspecify.annotations.NullMarked;
