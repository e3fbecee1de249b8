/** The deterministic core of the gateway, which batches and retries client requests. */
package synod.gateway;
