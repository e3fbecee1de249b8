/**
 * Certificates and access tokens.
 *
 * <p>Internal API: may change in any release.
 */
package synod.node.security;
