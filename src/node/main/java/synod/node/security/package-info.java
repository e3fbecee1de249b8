/** Certificates and access tokens. */
package synod.node.security;
