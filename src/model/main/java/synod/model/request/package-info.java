/**
 * The requests and replies that clients and gateways exchange, and their codecs.
 *
 * <p>Internal API: may change in any release.
 */
@NullMarked
package synod.model.request;

import org.jspecify.annotations.NullMarked;
