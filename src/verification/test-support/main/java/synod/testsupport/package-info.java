/**
 * Fakes and helpers that the tests of several modules share.
 *
 * <p>Internal API: may change in any release.
 */
package synod.testsupport;
