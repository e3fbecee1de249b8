/**
 * Torture tests: a cluster of real processes under real faults. Each process is isolated like a
 * separate machine, with its own network namespace, small disk and clock. Everything created for a
 * run carries its name and is removed with it; the host's own network is not changed.
 *
 * <p>Internal API: may change in any release.
 */
package synod.lab.torture;
