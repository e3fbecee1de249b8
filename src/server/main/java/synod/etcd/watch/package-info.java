/** The Watch service of the etcd API. */
package synod.etcd.watch;
