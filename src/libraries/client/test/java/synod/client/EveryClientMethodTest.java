package synod.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import synod.model.internal.Command;
import synod.model.request.Operation;

/**
 * Checks that no method of {@link SynodClient} bypasses a decorator or a namespace. The compiler
 * cannot, because a new method has a default, and {@link NamespacedClient} inherits forwarding.
 */
class EveryClientMethodTest {
  private static final Map<Class<?>, Object> ARGUMENTS =
      Map.of(
          byte[].class,
          "k".getBytes(UTF_8),
          String.class,
          "k",
          long.class,
          1L,
          WriteOptions.class,
          WriteOptions.DEFAULT);

  @Test
  void decoratorsAndNamespacesOverrideEveryMethodThatTheClientImplements() {
    List<String> implemented = overriddenBy(DefaultClient.class);
    assertThat(overriddenBy(ForwardingClient.class))
        .as("the methods that ForwardingClient overrides")
        .containsExactlyInAnyOrderElementsOf(implemented);
    assertThat(overriddenBy(NamespacedClient.class))
        .as("the methods that NamespacedClient overrides")
        .containsExactlyInAnyOrderElementsOf(implemented);
  }

  @Test
  void everyWriteOfAKeyStaysInItsNamespace() throws ReflectiveOperationException {
    List<Method> writes =
        Stream.of(SynodClient.class.getMethods())
            .filter(method -> method.getGenericReturnType().getTypeName().contains("WriteResult"))
            .toList();
    assertThat(writes).isNotEmpty();
    for (Method method : writes) {
      ManualStore store = new ManualStore();
      assertThat(ARGUMENTS)
          .as("EveryClientMethodTest.ARGUMENTS")
          .containsKeys(method.getParameterTypes());
      method.invoke(
          new DefaultClient(store, store).namespace("orders/"),
          Stream.of(method.getParameterTypes()).map(ARGUMENTS::get).toArray());

      Command sent = ((Operation.Write) store.sent.remove().operation()).command();
      List<byte[]> keys =
          sent instanceof Command.KeyWrite write ? List.of(write.key()) : sent.keysToPut();
      assertThat(keys)
          .map(key -> new String(key, UTF_8))
          .as("the keys that NamespacedClient sends for %s", signature(method))
          .containsOnly("orders/k");
    }
  }

  private static List<String> overriddenBy(Class<?> type) {
    List<String> api =
        Stream.of(SynodClient.class.getMethods()).map(EveryClientMethodTest::signature).toList();
    return Stream.of(type.getDeclaredMethods())
        .filter(method -> Modifier.isPublic(method.getModifiers()))
        .map(EveryClientMethodTest::signature)
        .filter(api::contains)
        .toList();
  }

  private static String signature(Method method) {
    return method.getName() + Arrays.toString(method.getParameterTypes());
  }
}
