package synod.api.etcd.rpc;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.util.AsciiString;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.Inflater;
import synod.access.memory.RequestMemory;
import synod.model.internal.RequestLimits;
import synod.net.Exchange;
import synod.net.Response;
import synod.platform.concurrent.Causes;

/**
 * gRPC over HTTP/2. Each message is prefixed with a compression flag and its length, and the status
 * follows in the trailers. Requests may be compressed with gzip. Responses are never compressed.
 */
public final class GrpcFormat implements Format {
  private static final AsciiString CONTENT_TYPE = AsciiString.cached("application/grpc");
  private static final AsciiString ENCODING = AsciiString.cached("grpc-encoding");
  private static final List<CharSequence> OK =
      List.of(AsciiString.cached("grpc-status"), AsciiString.cached("0"));

  private static final String GZIP = "gzip";
  private static final int PREFIX_BYTES = 5;

  /**
   * As in etcd, the gRPC layer rejects a request only if it exceeds the size limit by this many
   * bytes.
   */
  private static final int OVERHEAD_BYTES = 512 << 10;

  private final RequestLimits limits;

  /** Maximum size of a decompressed request in bytes; 0 if the call has not declared gzip. */
  private final int maxInflated;

  public GrpcFormat(RequestLimits limits) {
    this(limits, 0);
  }

  public GrpcFormat(RequestLimits limits, int maxInflated) {
    this.limits = limits;
    this.maxInflated = maxInflated;
  }

  /** Whether a request is a gRPC call. */
  public static boolean isUsedBy(Exchange exchange) {
    String type = exchange.header(HttpHeaderNames.CONTENT_TYPE);
    return exchange.version() == Exchange.Version.HTTP_2
        && type != null
        && type.startsWith(CONTENT_TYPE.toString());
  }

  /**
   * Returns the format for the compression that a call declares. The size limits apply to the
   * decompressed requests too, including the limit for callers without credentials.
   */
  public GrpcFormat forCall(Exchange call) {
    if (!GZIP.equals(call.header(ENCODING))) {
      return this;
    }
    return new GrpcFormat(
        limits,
        call.isKnown() ? limits.maxBytes() + OVERHEAD_BYTES : RpcCall.MAX_UNAUTHENTICATED_BYTES);
  }

  @Override
  public int announced(ByteBuffer arrived, Exchange exchange) {
    return arrived.limit() < PREFIX_BYTES ? NONE : PREFIX_BYTES + arrived.getInt(1);
  }

  @Override
  public int nextRequest(ByteBuffer arrived, boolean isAll) {
    if (arrived.limit() < PREFIX_BYTES) {
      return incomplete(arrived, isAll);
    }
    if (arrived.get(0) != 0 && maxInflated == 0) {
      throw new EtcdError(EtcdError.Code.UNIMPLEMENTED, "grpc: only gzip compression is supported");
    }
    long length = Integer.toUnsignedLong(arrived.getInt(1));
    int max = limits.maxBytes() + OVERHEAD_BYTES;
    if (length > max) {
      throw new EtcdError(
          EtcdError.Code.RESOURCE_EXHAUSTED,
          "grpc: received message larger than max (" + length + " vs. " + max + ")");
    }
    int whole = PREFIX_BYTES + (int) length;
    return arrived.limit() < whole ? incomplete(arrived, isAll) : whole;
  }

  private static int incomplete(ByteBuffer arrived, boolean isAll) {
    if (isAll && arrived.limit() > 0) {
      throw new EtcdError(EtcdError.Code.INTERNAL, "grpc: the request is cut off");
    }
    return NONE;
  }

  @Override
  public int parsedBytes(ByteBuffer arrived, int length) {
    return arrived.get(0) == 0 ? length : maxInflated;
  }

  @Override
  @SuppressWarnings("unchecked") // a message's parser creates messages of the same class
  public <Q extends Message> Q read(ByteBuffer arrived, int length, Q example) {
    ByteBuffer message = arrived.slice(PREFIX_BYTES, length - PREFIX_BYTES);
    try {
      ByteBuffer bytes = arrived.get(0) == 0 ? message : inflate(message);
      measure(
          CodedInputStream.newInstance(bytes),
          example.getDescriptorForType(),
          new ParseBudget(example, limits),
          0);
      return (Q) parse(bytes, example);
    } catch (IOException e) {
      throw new EtcdError(
          EtcdError.Code.INTERNAL, "grpc: the request is malformed: " + Causes.message(e));
    }
  }

  /**
   * A request's memory is counted by the size of its fields. It may therefore refer to the buffer,
   * instead of copying a large value, only if the buffer's array contains nothing else.
   */
  private static Message parse(ByteBuffer bytes, Message example) throws IOException {
    Parser<? extends Message> parser = DiscardUnknownFieldsParser.wrap(example.getParserForType());
    int length = bytes.remaining();
    if (length > RequestMemory.LARGE_BYTES && bytes.array().length <= PREFIX_BYTES + length) {
      CodedInputStream shared = UnsafeByteOperations.unsafeWrap(bytes).newCodedInput();
      shared.enableAliasing(true);
      Message request = parser.parseFrom(shared);
      if (request.getSerializedSize() == length) {
        return request;
      }
    }
    return parser.parseFrom(bytes);
  }

  private ByteBuffer inflate(ByteBuffer message) throws IOException {
    return ByteBuffer.wrap(Gunzip.inflate(message, maxInflated, new Inflater(true)));
  }

  /** Counts the objects that parsing a message would allocate, without allocating them. */
  private static void measure(CodedInputStream in, Descriptor type, ParseBudget budget, int depth)
      throws IOException {
    if (depth > ParseBudget.MAX_DEPTH) {
      throw new IOException("messages are nested more than " + ParseBudget.MAX_DEPTH + " deep");
    }
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
      boolean hasLength = WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED;
      if (field != null && hasLength && field.getType() == FieldDescriptor.Type.MESSAGE) {
        budget.spend(1);
        int outer = in.pushLimit(in.readRawVarint32());
        measure(in, field.getMessageType(), budget, depth + 1);
        in.popLimit(outer);
      } else if (field != null && hasLength && field.getType() == FieldDescriptor.Type.STRING) {
        int length = in.readRawVarint32();
        in.skipRawBytes(length);
        if (length > ParseBudget.MAX_TEXT_LENGTH) {
          throw EtcdError.TOO_LARGE;
        }
        budget.spend(field.isRepeated() ? 1 : 0);
      } else {
        int start = in.getTotalBytesRead();
        if (!in.skipField(tag)) {
          throw new IOException("an end-group tag has no start-group tag");
        }
        if (field != null && field.isRepeated()) {
          // Each byte of a packed list can be an element.
          budget.spend(field.isPackable() ? in.getTotalBytesRead() - start : 1);
        }
      }
    }
  }

  @Override
  public byte[] write(Message answer, boolean isStream) {
    int length = answer.getSerializedSize();
    byte[] bytes = Arrays.copyOf(prefix(length), PREFIX_BYTES + length);
    try {
      answer.writeTo(CodedOutputStream.newInstance(bytes, PREFIX_BYTES, length));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes;
  }

  /**
   * Encodes consecutive messages that share some fields. The shared fields are encoded only once,
   * which works because protobuf allows fields in any order.
   */
  static byte[] writeEach(Message common, List<? extends Message> own) {
    byte[] shared = common.toByteArray();
    int length = 0;
    for (Message each : own) {
      length += PREFIX_BYTES + each.getSerializedSize() + shared.length;
    }
    byte[] bytes = new byte[length];
    CodedOutputStream out = CodedOutputStream.newInstance(bytes);
    try {
      for (Message each : own) {
        out.writeRawBytes(prefix(each.getSerializedSize() + shared.length));
        each.writeTo(out);
        out.writeRawBytes(shared);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes;
  }

  /** Returns the gRPC prefix for a message of the given length. */
  public static byte[] prefix(long length) {
    return ByteBuffer.allocate(PREFIX_BYTES).putInt(1, (int) length).array();
  }

  @Override
  public RpcResponder.Encoding encoding(boolean isStream) {
    return RpcResponder.Encoding.GRPC;
  }

  @Override
  public void begin(Response response, boolean isStream) {
    response.addHeader(HttpHeaderNames.CONTENT_TYPE, CONTENT_TYPE);
  }

  @Override
  public void end(Response response) {
    response.end(OK);
  }

  @Override
  public void fail(Response response, EtcdError error) {
    String status = Integer.toString(error.code().number());
    String text = encoded(error.getMessage());
    if (response.hasBegun()) {
      response.end(List.of("grpc-status", status, "grpc-message", text));
    } else {
      response
          .addHeader("grpc-accept-encoding", GZIP)
          .addHeader("grpc-status", status)
          .addHeader("grpc-message", text)
          .end();
    }
  }

  /** Percent-encodes the characters that are not allowed in a header. */
  private static String encoded(String text) {
    StringBuilder encoded = new StringBuilder(text.length());
    for (byte each : text.getBytes(StandardCharsets.UTF_8)) {
      if (each >= ' ' && each <= '~' && each != '%') {
        encoded.append((char) each);
      } else {
        encoded.append('%').append(HexFormat.of().withUpperCase().toHexDigits(each));
      }
    }
    return encoded.toString();
  }
}
