package synod.api.etcd.rpc;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Message;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import synod.model.internal.RequestLimits;
import synod.net.Exchange;
import synod.net.Response;

/**
 * The format of etcd's JSON gateway. The HTTP body contains one request, or a sequence of requests
 * if the method takes many. Each streamed response is one line of JSON, with the message in its
 * "result" field.
 */
public final class JsonFormat implements Format {
  private static final String CONTENT_TYPE = "application/json";

  private final RequestLimits limits;

  /** Null if the whole body is one request. */
  private final @Nullable JsonSequence sequence;

  public JsonFormat(RequestLimits limits) {
    this(limits, null);
  }

  private JsonFormat(RequestLimits limits, @Nullable JsonSequence sequence) {
    this.limits = limits;
    this.sequence = sequence;
  }

  /** Returns the format for one call whose body is a sequence of requests. */
  public JsonFormat forSequence() {
    return new JsonFormat(limits, new JsonSequence());
  }

  @Override
  public int announced(ByteBuffer arrived, Exchange exchange) {
    long length = exchange.contentLength();
    return length < 0 ? NONE : (int) Math.min(length, maxLength());
  }

  /** Maximum length of a JSON request. It exceeds the gRPC limit to allow for base64 encoding. */
  private int maxLength() {
    return limits.maxBytes() / 3 * 4 + (1 << 20);
  }

  @Override
  public int separator(ByteBuffer arrived) {
    return sequence == null ? 0 : JsonSequence.whitespace(arrived);
  }

  @Override
  public int nextRequest(ByteBuffer arrived, boolean isAll) {
    int found = sequence == null ? NONE : sequence.firstLength(arrived);
    int length = found == NONE ? arrived.limit() : found;
    if (length > maxLength()) {
      throw EtcdError.TOO_LARGE;
    }
    // The parser rejects an object that is cut off.
    boolean isLast = isAll && (sequence == null || length > 0);
    return isLast ? length : found;
  }

  @Override
  public <Q extends Message> Q read(ByteBuffer arrived, int length, Q example) {
    return JsonMessages.read(arrived.slice(0, length), example, limits);
  }

  @Override
  public byte[] write(Message answer, boolean isStream) {
    return JsonMessages.write(answer, isStream);
  }

  @Override
  public RpcResponder.Encoding encoding(boolean isStream) {
    return isStream ? RpcResponder.Encoding.JSON_LINE : RpcResponder.Encoding.JSON;
  }

  @Override
  public void begin(Response response, boolean isStream) {
    response.addHeader("Content-Type", CONTENT_TYPE);
    if (isStream) {
      response.disableCoalescing();
    }
  }

  @Override
  public void end(Response response) {
    response.end();
  }

  @Override
  public void fail(Response response, EtcdError error) {
    int status = error.code().httpStatus();
    ObjectNode body = object();
    if (response.hasBegun()) {
      body.putObject("error")
          .put("grpc_code", error.code().number())
          .put("http_code", status)
          .put("message", error.getMessage());
    } else {
      response.status(status);
      body = error(error.code(), error.getMessage());
    }
    response.send(line(body), null);
    response.end();
  }

  /** The body of an error response. Some clients read "error", and others read "message". */
  public static ObjectNode error(EtcdError.Code code, String text) {
    return object().put("error", text).put("message", text).put("code", code.number());
  }

  /** Sends one line of JSON as the response. */
  public static void answer(Exchange exchange, int status, ObjectNode body) {
    exchange.response().respond(status, CONTENT_TYPE, line(body));
  }

  private static byte[] line(ObjectNode body) {
    return (body + "\n").getBytes(UTF_8);
  }

  public static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }
}
