/**
 * The private class loader of embedded replicas, and the types that cross its boundary.
 *
 * <p>Internal API: may change in any release.
 */
package synod.embedded.internal;
