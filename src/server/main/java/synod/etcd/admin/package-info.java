/** The Auth, Cluster and Maintenance services of etcd's interface. */
package synod.etcd.admin;
