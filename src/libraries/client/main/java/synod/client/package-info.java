/**
 * The Java client: {@link synod.client.SynodClient}. It also creates the recipes, such as locks,
 * elections and caches. They are in this package because the client and the recipes refer to each
 * other.
 *
 * <pre>{@code
 * try (SynodClient client = SynodClient.connect("127.0.0.1:8081")) {
 *   client.put("greeting", "hello").block();
 *   System.out.println(client.get("greeting").block().text().orElseThrow());
 * }
 * }</pre>
 */
@NullMarked
package synod.client;

import org.jspecify.annotations.NullMarked;
