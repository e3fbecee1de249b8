package synod.api.etcd.stream;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import synod.access.read.Slices;
import synod.api.etcd.rpc.RpcResponder;
import synod.store.mvcc.ResumableIterator;

/**
 * The description of a message that need not fit into memory: its small fields as an ordinary
 * message, and its streamed fields as sources of {@link Element}s. For example, a range response is
 *
 * <pre>{@code
 * StreamedMessage.of(headerAndCount)
 *     .with(KVS_FIELD_NUMBER, scan, version -> new Element.Stored(keys, version, true))
 * }</pre>
 *
 * A source is iterated twice for gRPC, first for the message's length, and must give the same
 * elements each time. Used by one thread at a time.
 */
public final class StreamedMessage implements Element {
  private static final long UNMEASURED = -1;

  final Message fixed;
  final List<Field> fields = new ArrayList<>(1);
  private long length = UNMEASURED;

  record Field(FieldDescriptor descriptor, Supplier<ResumableIterator<Element>> elements) {}

  private StreamedMessage(Message fixed) {
    this.fixed = fixed;
  }

  /**
   * Creates a message with the given fixed fields. None of them may also be added as a streamed
   * field.
   */
  public static StreamedMessage of(Message fixed) {
    return new StreamedMessage(fixed);
  }

  /** Adds a field with one element. Fields must be added in the order of their numbers. */
  public StreamedMessage with(int field, Element element) {
    return with(field, List.of(element), Function.identity());
  }

  /** Adds a repeated field, or an optional field if the source has at most one item. */
  public <E> StreamedMessage with(
      int field, Iterable<E> source, Function<? super E, ? extends Element> element) {
    Supplier<ResumableIterator<Element>> elements =
        () ->
            new ResumableIterator<>() {
              private final Iterator<E> items = source.iterator();

              @Override
              public boolean isReady() {
                return !(items instanceof ResumableIterator<E> paced) || paced.isReady();
              }

              @Override
              public boolean hasNext() {
                return items.hasNext();
              }

              @Override
              public Element next() {
                return element.apply(items.next());
              }
            };
    fields.add(new Field(fixed.getDescriptorForType().findFieldByNumber(field), elements));
    return this;
  }

  /** Encodes the message as response slices in the given encoding. */
  public Slices<byte[]> slices(RpcResponder.Encoding encoding) {
    return encoding == RpcResponder.Encoding.GRPC
        ? new ProtobufSlices(this)
        : new JsonSlices(this, encoding == RpcResponder.Encoding.JSON_LINE);
  }

  /** Builds the whole message as an object, in one slice. Use only for messages with a few keys. */
  public <M extends Message> Slices<M> whole(M example) {
    LengthPass lengthPass = new LengthPass(this);
    ProtobufSlices slices = new ProtobufSlices(this);
    return Slices.after(
        () -> lengthPass.advance(Long.MAX_VALUE) && slices.planAll(),
        () -> Slices.single(2 * length(), () -> parse(slices.read(), example)));
  }

  @SuppressWarnings("unchecked") // a message's parser creates messages of the same class
  private static <M extends Message> M parse(byte[] prefixed, M example) {
    int start = ProtobufSlices.PREFIX_BYTES;
    try {
      return (M) example.getParserForType().parseFrom(prefixed, start, prefixed.length - start);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the message's length, and computes it in a single step if it is not yet known. */
  @Override
  public long length() {
    if (length == UNMEASURED && !new LengthPass(this).advance(Long.MAX_VALUE)) {
      throw new IllegalStateException("the message has a scan that needs another step");
    }
    return length;
  }

  void measured(long bytes) {
    length = bytes;
  }

  /** The length of a length-delimited field, including its tag and its length prefix. */
  static long fieldLength(int field, long length) {
    return CodedOutputStream.computeTagSize(field)
        + CodedOutputStream.computeUInt64SizeNoTag(length)
        + length;
  }
}
