package synod.etcd.rpc;

import com.google.protobuf.Message;
import java.util.List;

/**
 * The fields that answers to many calls have in common. Belongs to the event loop.
 *
 * @param <A> the answers' message
 */
public final class CommonFields<A extends Message> {
  private final A fields;
  private List<A> lastOwn = List.of();
  private byte[] lastBytes = {};

  public CommonFields(A fields) {
    this.fields = fields;
  }

  /** The whole answer that has these other fields. */
  @SuppressWarnings("unchecked") // a message's builder makes messages of its own class
  A with(A own) {
    return (A) fields.toBuilder().mergeFrom(own).build();
  }

  /**
   * Whole answers in gRPC's format, one behind the other. Instances of one application number their
   * watches alike, so a call mostly gets the bytes that were made for the one before.
   *
   * @param own for each answer, its other fields; the list is kept
   * @return nobody may write to them
   */
  byte[] encodedWithEach(List<A> own) {
    if (!own.equals(lastOwn)) {
      lastBytes = GrpcFormat.writeEach(fields, own);
      lastOwn = own;
    }
    return lastBytes;
  }
}
