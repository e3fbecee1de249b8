/**
 * The tools of {@code scripts/lab}, in which a student writes {@code synod.paxos.simple}. The
 * script compiles them into a working copy, and runs them with that copy as the current directory.
 *
 * <p>Internal API: may change in any release.
 */
package synod.simulation.lab;
