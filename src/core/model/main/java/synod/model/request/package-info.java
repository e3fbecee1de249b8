/**
 * The requests and replies that clients and gateways exchange, and their codecs.
 *
 * <p>Internal API: may change in any release.
 */
package synod.model.request;
