/**
 * Forms the cluster, changes its members, repairs disks and transfers leadership.
 *
 * <p>Internal API: may change in any release.
 */
package synod.node.membership;
