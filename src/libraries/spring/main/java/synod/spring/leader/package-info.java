/**
 * Runs the election within Spring's lifecycle, and restricts scheduled methods to the leader.
 *
 * <p>Internal API: may change in any release.
 */
package synod.spring.leader;
