package synod.api.etcd.rpc;

import com.google.protobuf.Message;
import java.util.List;

/**
 * The fields shared by the responses to many calls. Confined to the event loop.
 *
 * @param <A> the response message type
 */
public final class CommonFields<A extends Message> {
  private final A fields;
  private List<A> lastOwn = List.of();
  private byte[] lastBytes = {};

  public CommonFields(A fields) {
    this.fields = fields;
  }

  /** Merges the common fields with the given fields into a complete response. */
  @SuppressWarnings("unchecked") // safe: a message's builder creates messages of the same class
  A with(A own) {
    return (A) fields.toBuilder().mergeFrom(own).build();
  }

  /**
   * Encodes complete responses as consecutive gRPC messages. The most recent encoding is cached.
   * Most calls can reuse the cached bytes, because instances of the same application assign the
   * same watch IDs.
   *
   * @param own the fields that are specific to each response; the list is retained
   * @return shared bytes, which must not be modified
   */
  byte[] encodedWithEach(List<A> own) {
    if (!own.equals(lastOwn)) {
      lastBytes = GrpcFormat.writeEach(fields, own);
      lastOwn = own;
    }
    return lastBytes;
  }
}
