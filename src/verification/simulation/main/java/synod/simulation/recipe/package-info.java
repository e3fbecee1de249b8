/**
 * Simulated processes that use the recipes of the Java client, with their invariants and mutants.
 *
 * <p>Internal API: may change in any release.
 */
package synod.simulation.recipe;
