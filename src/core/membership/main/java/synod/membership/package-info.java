/**
 * The deterministic core of the membership protocol: forming a cluster, joining it, repairing a
 * member and changing the members. Start with {@link synod.membership.Membership} and {@link
 * synod.membership.MemberState}. docs/internals/membership.md describes the protocol.
 *
 * <p>Internal API: may change in any release.
 */
package synod.membership;
