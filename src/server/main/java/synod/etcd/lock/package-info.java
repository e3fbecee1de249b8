/** The Lock and Election services of the etcd API. */
package synod.etcd.lock;
