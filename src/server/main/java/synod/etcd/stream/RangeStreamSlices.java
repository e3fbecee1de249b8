package synod.etcd.stream;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import synod.etcd.messages.RangeResponse;
import synod.etcd.messages.RangeStreamResponse;
import synod.server.read.Slices;
import synod.store.mvcc.KeyVersion;

/**
 * The responses of {@code RangeStream}, one gRPC message per slice. Only the last message has the
 * header, {@code more} and {@code count}, so that merging all messages gives the response of {@code
 * Range}.
 */
public final class RangeStreamSlices implements Slices<byte[]> {
  private final RangeResponse summary;
  private final Iterator<KeyVersion> versions;
  private final Function<KeyVersion, Element> element;
  private @Nullable StreamedMessage planned;

  /**
   * @param summary the fields of the last message other than its keys
   */
  public RangeStreamSlices(
      RangeResponse summary, Iterable<KeyVersion> versions, Function<KeyVersion, Element> element) {
    this.summary = summary;
    this.versions = versions.iterator();
    this.element = element;
  }

  @Override
  public long plan() {
    List<Element> entries = new ArrayList<>();
    long bytes = 0;
    while (bytes < TARGET_BYTES && entries.size() < MAX_ENTRIES && versions.hasNext()) {
      Element entry = element.apply(versions.next());
      entries.add(entry);
      bytes += entry.length();
    }
    StreamedMessage range =
        StreamedMessage.of(isLast() ? summary : RangeResponse.getDefaultInstance())
            .with(RangeResponse.KVS_FIELD_NUMBER, entries, Function.identity());
    planned =
        StreamedMessage.of(RangeStreamResponse.getDefaultInstance())
            .with(RangeStreamResponse.RANGE_RESPONSE_FIELD_NUMBER, range);
    return ProtobufSlices.PREFIX_BYTES + planned.length();
  }

  @Override
  public boolean isLast() {
    return !versions.hasNext();
  }

  @Override
  public byte[] read() {
    return ProtobufSlices.encode(requireNonNull(planned));
  }
}
