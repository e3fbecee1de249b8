package synod.cli.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JsonRecordsTest {
  record Outer(long count, List<Inner> items, @Nullable String note) {}

  record Inner(String name) {}

  private static Outer read(String json) throws IOException {
    return JsonRecords.read(json.replace('\'', '"').getBytes(UTF_8), Outer.class);
  }

  @Test
  void unknownFieldsAreIgnoredAndNullableFieldsMayBeMissing() throws IOException {
    assertThat(read("{'count': 1, 'later': {}, 'items': [{'name': 'a', 'later': 2}]}"))
        .isEqualTo(new Outer(1, List.of(new Inner("a")), null));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "{'items': []}                 | field count is missing",
        "{'count': 1, 'items': null}   | field items is missing",
        "{'count': 1, 'items': [{}]}   | field items.0.name is missing",
        "{'count': 'x', 'items': []}   | field count is invalid",
        "<html>                        | the body is not a JSON object",
        "null                          | the body is null",
      })
  void anAnswerThatDoesNotFitIsRefusedWithTheReason(String json, String message) {
    assertThatIOException().isThrownBy(() -> read(json)).withMessage(message);
  }
}
