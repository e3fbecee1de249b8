/** The event loop and the memory budgets that the HTTP and etcd interfaces share. */
package synod.server;
