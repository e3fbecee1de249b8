/**
 * The clients and the checker for a torture run that uses the etcd API. Clients write every
 * response to a file. A reference watch receives every revision, and the checker builds a model of
 * the store from its events. Each revision must result from exactly one request or from the end of
 * a lease. Each response must match the model at the revision in the response header. The message
 * classes are generated from etcd's own definitions, not from Synod's.
 *
 * <p>Internal API: may change in any release.
 */
@NullMarked
package synod.torture.etcd;

import org.jspecify.annotations.NullMarked;
