/**
 * The linearizability search, for any model.
 *
 * <p>Internal API: may change in any release.
 */
package synod.lab.search;
