/**
 * Commands that show and change the members of a cluster.
 *
 * <p>Internal API: may change in any release.
 */
package synod.cli.member;
