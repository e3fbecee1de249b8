package synod.api.etcd.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;
import synod.access.read.Slices;
import synod.api.etcd.stream.Element;
import synod.api.etcd.stream.StreamedMessage;
import synod.etcd.messages.Event;
import synod.etcd.messages.KeyValue;
import synod.etcd.messages.LeaseTimeToLiveResponse;
import synod.model.internal.RequestLimits;
import synod.testsupport.Allocation;

/** A large response in JSON takes no more memory than is reserved for it. */
class JsonResponsesTest {
  private final byte[] value = new byte[RequestLimits.DEFAULT_BYTES];

  @Test
  void aLargeMessageIsEncodedIntoOneArray() {
    Format json = new JsonFormat(RequestLimits.DEFAULT);
    KeyValue large = KeyValue.newBuilder().setValue(ByteString.copyFrom(value)).build();
    Event event = Event.newBuilder().setKv(large).setPrevKv(large).build();
    byte[] text = json.write(event, false);

    assertThat(json.read(ByteBuffer.wrap(text), text.length, Event.getDefaultInstance()))
        .isEqualTo(event);
    assertThat(Allocation.of(() -> json.write(event, false))).isLessThan(text.length + (1 << 20));
  }

  @Test
  void aSliceReservesTheWholeRegionOfItsArray() {
    Slices<byte[]> slices =
        StreamedMessage.of(LeaseTimeToLiveResponse.getDefaultInstance())
            .with(LeaseTimeToLiveResponse.KEYS_FIELD_NUMBER, new Element.Bytes(value))
            .slices(RpcResponder.Encoding.JSON);

    assertThat(slices.plan()).isGreaterThanOrEqualTo((4 << 20) + slices.read().length);
  }
}
