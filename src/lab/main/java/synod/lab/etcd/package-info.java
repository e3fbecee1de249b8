/**
 * The clients and the checker of a torture run through etcd's interface. Clients write every
 * response to a file. One watch, the reference, receives every revision, from which the checker
 * builds a model of the store. Each revision must be the effect of exactly one request or of the
 * end of a lease, and each response must be the one that the model gives at the revision in its
 * header. The messages are generated from etcd's own definitions, not from Synod's.
 *
 * <p>Internal API: may change in any release.
 */
package synod.lab.etcd;
