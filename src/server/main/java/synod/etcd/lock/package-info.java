/** The Lock and Election services of etcd's interface. */
package synod.etcd.lock;
