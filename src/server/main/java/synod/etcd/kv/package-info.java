/** The KV and Lease services of the etcd API. */
package synod.etcd.kv;
