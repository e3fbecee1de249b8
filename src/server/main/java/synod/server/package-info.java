/** The event loop, memory budgets and authentication that the HTTP and etcd APIs share. */
package synod.server;
