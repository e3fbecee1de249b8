/**
 * The only way into the gateway role, {@link synod.node.request.RequestService}, and its admission
 * checks.
 *
 * <p>Internal API: may change in any release.
 */
package synod.node.request;
