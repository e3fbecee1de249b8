/**
 * The classes that are loaded by the private class loader together with the node. Only these
 * classes may refer to the node and its libraries, and no other package may refer to this package.
 *
 * <p>Internal API: may change in any release.
 */
package synod.embedded.hosted;
