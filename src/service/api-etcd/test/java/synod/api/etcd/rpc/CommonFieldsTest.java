package synod.api.etcd.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import synod.etcd.messages.ResponseHeader;
import synod.etcd.messages.WatchResponse;
import synod.model.internal.RequestLimits;

/** Calls share encoded responses only if the responses are identical. */
class CommonFieldsTest {
  private final CommonFields<WatchResponse> common =
      new CommonFields<>(
          WatchResponse.newBuilder().setHeader(ResponseHeader.newBuilder().setRevision(7)).build());

  @Test
  void everyCallGetsItsOwnIds() {
    for (List<WatchResponse> own : List.of(ids(0, 1), ids(0, 2), ids(0), ids(0), ids(0, 1))) {
      assertThat(decode(common.encodedWithEach(own)))
          .isEqualTo(own.stream().map(common::with).toList())
          .allMatch(answer -> answer.getHeader().getRevision() == 7);
    }
  }

  @Test
  void answersForTheSameIdsAreEncodedOnce() {
    assertThat(common.encodedWithEach(ids(0, 1))).isSameAs(common.encodedWithEach(ids(0, 1)));
  }

  private static List<WatchResponse> ids(long... ids) {
    return LongStream.of(ids)
        .mapToObj(id -> WatchResponse.newBuilder().setWatchId(id).build())
        .toList();
  }

  private static List<WatchResponse> decode(byte[] bytes) {
    Format format = new GrpcFormat(RequestLimits.DEFAULT);
    List<WatchResponse> answers = new ArrayList<>();
    for (ByteBuffer rest = ByteBuffer.wrap(bytes); rest.hasRemaining(); ) {
      int length = format.nextRequest(rest, true);
      answers.add(format.read(rest, length, WatchResponse.getDefaultInstance()));
      rest = rest.position(length).slice();
    }
    return answers;
  }
}
