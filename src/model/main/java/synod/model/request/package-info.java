/** The requests and replies that clients and gateways exchange, and their codecs. */
package synod.model.request;
