/** The Auth, Cluster and Maintenance services of the etcd API. */
package synod.etcd.admin;
