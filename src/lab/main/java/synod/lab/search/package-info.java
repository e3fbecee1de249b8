/**
 * The search for a linearization of a history, independent of any particular model.
 *
 * <p>Internal API: may change in any release.
 */
package synod.lab.search;
