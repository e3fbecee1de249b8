/**
 * The model checker, which visits every state of a small cluster. Start with {@link
 * synod.simulation.explore.Explore}.
 *
 * <p>Internal API: may change in any release.
 */
package synod.simulation.explore;
