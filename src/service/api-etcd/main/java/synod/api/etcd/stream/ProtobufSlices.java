package synod.api.etcd.stream;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import synod.access.read.Slices;
import synod.api.etcd.rpc.EtcdError;
import synod.api.etcd.rpc.GrpcFormat;

/**
 * Encodes a message for gRPC in two passes. The first pass computes the length prefix from
 * metadata. The second pass reads each value once and copies it into a slice of exactly the
 * required size.
 */
final class ProtobufSlices implements Slices<byte[]> {
  static final int PREFIX_BYTES = 5;

  /** The largest length that gRPC's prefix can express. */
  private static final long MAX_MESSAGE_BYTES = 0xffff_ffffL;

  /** The number of tokens to measure before yielding the thread to other responses. */
  private static final int MEASURED_PER_STEP = 16_384;

  private final StreamedMessage message;
  private final LengthPass lengthPass;
  private final Walk walk;
  private final List<Walk.Token> planned = new ArrayList<>();
  private long plannedBytes;
  private long written;

  ProtobufSlices(StreamedMessage message) {
    this.message = message;
    lengthPass = new LengthPass(message);
    walk = new Walk(message);
  }

  /** Encodes a whole message that contains no scan, with its prefix. */
  static byte[] encode(StreamedMessage message) {
    ProtobufSlices slices = new ProtobufSlices(message);
    slices.planAll();
    return slices.read();
  }

  /** Plans the whole message as one slice. Returns false if a scan needs another step. */
  boolean planAll() {
    while (!walk.isDone() && walk.isReady()) {
      planToken();
    }
    return walk.isDone();
  }

  @Override
  public long plan() {
    if (!lengthPass.advance(MEASURED_PER_STEP)) {
      return UNPLANNED;
    }
    if (message.length() > MAX_MESSAGE_BYTES) {
      throw EtcdError.of(
          EtcdError.Code.RESOURCE_EXHAUSTED,
          "a gRPC message cannot have " + message.length() + " bytes; use a limit or RangeStream");
    }
    // Closing tokens take no bytes, so add them even to a full slice. This avoids an empty last
    // slice.
    while (!walk.isDone() && (!isFull() || written + plannedBytes == total())) {
      if (!walk.isReady()) {
        return UNPLANNED;
      }
      planToken();
    }
    return plannedBytes;
  }

  private boolean isFull() {
    return plannedBytes >= TARGET_BYTES || planned.size() >= MAX_ENTRIES;
  }

  private long total() {
    return PREFIX_BYTES + message.length();
  }

  private void planToken() {
    Walk.Token token = walk.next();
    if (token.kind() == Walk.Kind.CLOSE) {
      return;
    }
    planned.add(token);
    long length = token.element().length();
    plannedBytes +=
        token.field() == null
            ? PREFIX_BYTES + length
            : StreamedMessage.fieldLength(token.field().getNumber(), length);
    if (token.element() instanceof StreamedMessage opened) {
      // Count only the fixed fields here; the streamed fields follow as separate tokens.
      plannedBytes -= length - opened.fixed.getSerializedSize();
    }
  }

  @Override
  public boolean isLast() {
    return walk.isDone();
  }

  @Override
  public byte[] read() {
    byte[] slice = new byte[Math.toIntExact(plannedBytes)];
    CodedOutputStream out = CodedOutputStream.newInstance(slice);
    try {
      for (Walk.Token token : planned) {
        out = write(token, out, slice);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    out.checkNoSpaceLeft();
    planned.clear();
    written += plannedBytes;
    plannedBytes = 0;
    return slice;
  }

  /** Returns the stream for the rest of the slice. */
  private static CodedOutputStream write(Walk.Token token, CodedOutputStream out, byte[] slice)
      throws IOException {
    Element element = token.element();
    if (token.field() == null) {
      out.writeRawBytes(GrpcFormat.prefix(element.length()));
    } else {
      out.writeTag(token.field().getNumber(), WireFormat.WIRETYPE_LENGTH_DELIMITED);
      out.writeUInt64NoTag(element.length());
    }
    switch (element) {
      case StreamedMessage opened -> opened.fixed.writeTo(out);
      case Element.Stored stored -> {
        return stored.writeTo(out, slice);
      }
      case Element.Bytes plain -> out.writeRawBytes(plain.bytes());
    }
    return out;
  }
}
