/**
 * The seeds of random tests.
 *
 * <p>Internal API: may change in any release.
 */
package synod.testseeds;
