/**
 * The deterministic core of the gateway, which batches and retries client requests.
 *
 * <p>Internal API: may change in any release.
 */
package synod.store.gateway;
