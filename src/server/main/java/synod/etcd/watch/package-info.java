/** The Watch service of etcd's interface. */
package synod.etcd.watch;
