/**
 * The deterministic simulator, which runs whole clusters under faults in virtual time. One seed
 * determines a run. Start with {@link synod.sim.Simulate}.
 *
 * <p>Internal API: may change in any release.
 */
package synod.sim;
