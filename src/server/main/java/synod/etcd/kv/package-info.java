/** The KV and Lease services of etcd's interface. */
package synod.etcd.kv;
