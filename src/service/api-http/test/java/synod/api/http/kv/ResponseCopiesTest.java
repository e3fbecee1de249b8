package synod.api.http.kv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Base64;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.api.http.io.Json;
import synod.model.KeyValue;
import synod.model.internal.Query;
import synod.model.internal.RequestLimits;
import synod.model.request.Outcome;
import synod.model.request.Reply;
import synod.testsupport.Allocation;

/** Encoding a large response allocates little more than the response itself. */
class ResponseCopiesTest {
  private final byte[] key = {'k'};
  private final byte[] value = new byte[RequestLimits.DEFAULT_BYTES];
  private final KeyValue found = new KeyValue(key, value, 1, 1, 1, 0);

  @Test
  void theRepliesOfABatch() {
    Reply reply = new Reply(1, new Outcome.Answered(new Query.KeyAnswer(found, 1), 1));
    assertNoCopy(() -> BatchExecution.encode(List.of(reply)));
  }

  @Test
  void aPageOfAList() {
    assertNoCopy(
        () -> Json.bytes(new ListHandler.Page(List.of(KeyJson.of(found)), false, null, 1)));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, '"', '\\', 0x1f600})
  void escapingDoesNotMultiplyTheSizeOfAKey(int character) {
    byte[] hostile = Character.toString(character).repeat(2_000).getBytes(UTF_8);
    byte[] json = Json.bytes(KeyJson.withoutValue(new KeyValue(hostile, value, 1, 1, 1, 0)));

    assertThat(new String(json, UTF_8)).contains(Base64.getEncoder().encodeToString(hostile));
    assertThat(json.length).isLessThan(2 * hostile.length);
  }

  private static void assertNoCopy(Supplier<byte[]> encode) {
    int length = encode.get().length;
    assertThat(Allocation.of(encode::get)).isLessThan(length + (1 << 20));
  }
}
