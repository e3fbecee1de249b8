package synod.api.http.kv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.model.KeyValue;

class KeyJsonTest {
  @ParameterizedTest
  @ValueSource(strings = {"a", "é", "語"})
  void aLongKeyWithoutEscapesHasItsText(String character) {
    String key = character.repeat(1_000);

    assertThat(text(key.getBytes(UTF_8))).isEqualTo(key);
  }

  @ParameterizedTest
  @ValueSource(strings = {"\n", "\"", "\\", "😀"})
  void aKeyWithManyEscapesHasNoText(String character) {
    assertThat(text(character.repeat(64).getBytes(UTF_8))).isEqualTo(character.repeat(64));
    assertThat(text(character.repeat(65).getBytes(UTF_8))).isNull();
  }

  @Test
  void aKeyThatIsNotUtf8HasNoText() {
    assertThat(text(new byte[] {'a', (byte) 0xe9})).isNull();
  }

  private static String text(byte[] key) {
    return KeyJson.withoutValue(new KeyValue(key, new byte[0], 1, 1, 1, 0)).key();
  }
}
