/**
 * Runs Akka's dispatchers and timers in virtual time, for the test kit and the simulator.
 *
 * <p>Internal API: may change in any release.
 */
package synod.actorkit.internal;
