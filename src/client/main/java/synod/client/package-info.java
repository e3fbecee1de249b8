/**
 * The Java client: {@link synod.client.SynodClient}. Locks, elections and caches are in {@link
 * synod.client.recipe}.
 *
 * <pre>{@code
 * try (SynodClient client = SynodClient.connect("127.0.0.1:8081")) {
 *   client.put("greeting", "hello").await();
 *   System.out.println(client.get("greeting").await().text().orElseThrow());
 * }
 * }</pre>
 */
@NullMarked
package synod.client;

import org.jspecify.annotations.NullMarked;
