/**
 * The Watch service of the etcd API.
 *
 * <p>Internal API: may change in any release.
 */
package synod.etcd.watch;
