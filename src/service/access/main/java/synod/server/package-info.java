/**
 * The event loop, memory budgets and authentication that the HTTP and etcd APIs share.
 *
 * <p>Internal API: may change in any release.
 */
@NullMarked
package synod.server;

import org.jspecify.annotations.NullMarked;
