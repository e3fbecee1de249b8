/**
 * The classes that the private class loader defines beside the node. Only they may refer to the
 * node and its libraries, and no other package may refer to them.
 *
 * <p>Internal API: may change in any release.
 */
@NullMarked
package synod.embedded.hosted;

import org.jspecify.annotations.NullMarked;
