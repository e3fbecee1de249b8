package synod.etcd.rpc;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Message;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import synod.model.internal.RequestLimits;

/**
 * The format of etcd's JSON gateway. The HTTP body contains a single request. Each streamed
 * response is one line of JSON, with the message in its "result" field.
 */
public final class JsonFormat implements Format {
  private static final String CONTENT_TYPE = "application/json";

  private final RequestLimits limits;

  public JsonFormat(RequestLimits limits) {
    this.limits = limits;
  }

  @Override
  public int announced(Buffer arrived, HttpServerRequest wire) {
    // Netty has checked that the header is a number.
    String length = wire.getHeader("Content-Length");
    return length == null ? NONE : (int) Math.min(Long.parseLong(length), maxLength());
  }

  /** Maximum length of a JSON request. It exceeds the gRPC limit to allow for base64 encoding. */
  private int maxLength() {
    return limits.maxBytes() / 3 * 4 + (1 << 20);
  }

  @Override
  public int nextRequest(Buffer arrived, boolean isAll, boolean isFirst) {
    if (arrived.length() > maxLength()) {
      throw EtcdError.TOO_LARGE;
    }
    return isAll && isFirst ? arrived.length() : NONE;
  }

  @Override
  public <Q extends Message> Q read(Buffer arrived, int length, Q example) {
    return JsonMessages.read(arrived.getBytes(0, length), example, limits);
  }

  @Override
  public byte[] write(Message answer, boolean isStream) {
    return JsonMessages.write(answer, isStream);
  }

  @Override
  public Answers.Encoding encoding(boolean isStream) {
    return isStream ? Answers.Encoding.JSON_LINE : Answers.Encoding.JSON;
  }

  @Override
  public void begin(HttpServerResponse response, boolean isChunked, int length) {
    response.putHeader("Content-Type", CONTENT_TYPE);
    if (isChunked) {
      response.setChunked(true);
    } else {
      response.putHeader("Content-Length", Integer.toString(length));
    }
  }

  @Override
  public void end(HttpServerResponse response) {}

  @Override
  public void fail(HttpServerResponse response, boolean hasBegun, EtcdError error) {
    int status = error.code().httpStatus();
    if (hasBegun) {
      ObjectNode body = object();
      body.putObject("error")
          .put("grpc_code", error.code().number())
          .put("http_code", status)
          .put("message", error.getMessage());
      response.end(body + "\n");
    } else {
      fail(response, status, error.code(), error.getMessage());
    }
  }

  /** Sends an error response. No other response may have been sent yet. */
  public static void fail(
      HttpServerResponse response, int status, EtcdError.Code code, String text) {
    // Set both fields: some clients read "error", and others read "message".
    answer(
        response,
        status,
        object().put("error", text).put("message", text).put("code", code.number()));
  }

  /** Sends one line of JSON as the response. */
  public static void answer(HttpServerResponse response, int status, ObjectNode body) {
    response.setStatusCode(status).putHeader("Content-Type", CONTENT_TYPE).end(body + "\n");
  }

  public static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }
}
