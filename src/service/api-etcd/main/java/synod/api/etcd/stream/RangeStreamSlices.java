package synod.api.etcd.stream;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import synod.access.read.Slices;
import synod.etcd.messages.RangeResponse;
import synod.etcd.messages.RangeStreamResponse;
import synod.store.mvcc.KeyVersion;
import synod.store.mvcc.RangeScan;
import synod.store.mvcc.ResumableIterator;

/**
 * The responses of {@code RangeStream}, one gRPC message per slice. Only the last message has the
 * header, {@code more} and {@code count}, so that merging all messages gives the response of {@code
 * Range}.
 */
public final class RangeStreamSlices implements Slices<byte[]> {
  private final RangeResponse summary;
  private final ResumableIterator<KeyVersion> versions;
  private final Function<KeyVersion, Element> element;
  private List<Element> entries = new ArrayList<>();
  private long bytes;
  private @Nullable StreamedMessage planned;

  /**
   * @param summary the fields of the last message other than its keys
   */
  public RangeStreamSlices(
      RangeResponse summary, RangeScan versions, Function<KeyVersion, Element> element) {
    this.summary = summary;
    this.versions = versions.iterator();
    this.element = element;
  }

  @Override
  public long plan() {
    while (versions.isReady()
        && bytes < TARGET_BYTES
        && entries.size() < MAX_ENTRIES
        && versions.hasNext()) {
      Element entry = element.apply(versions.next());
      entries.add(entry);
      bytes += entry.length();
    }
    if (!versions.isReady()) {
      return UNPLANNED;
    }
    StreamedMessage range =
        StreamedMessage.of(isLast() ? summary : RangeResponse.getDefaultInstance())
            .with(RangeResponse.KVS_FIELD_NUMBER, entries, Function.identity());
    planned =
        StreamedMessage.of(RangeStreamResponse.getDefaultInstance())
            .with(RangeStreamResponse.RANGE_RESPONSE_FIELD_NUMBER, range);
    entries = new ArrayList<>();
    bytes = 0;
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
