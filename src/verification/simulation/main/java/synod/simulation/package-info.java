/**
 * The deterministic simulator, which runs whole clusters under faults in virtual time. One seed
 * determines a run. Start with {@link synod.simulation.Schedule}, which combines the other
 * packages. The faults and the clients depend on the invariants in {@code rule}, and all three on
 * the world in {@code node}, but never the other way round.
 *
 * <p>Internal API: may change in any release.
 */
package synod.simulation;
