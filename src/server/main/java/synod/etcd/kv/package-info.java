/**
 * The KV and Lease services of the etcd API.
 *
 * <p>Internal API: may change in any release.
 */
package synod.etcd.kv;
