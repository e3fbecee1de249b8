package synod.etcd.rpc;

import com.google.protobuf.Message;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerResponse;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The format of etcd's JSON gateway. The whole body is the request, and each response of a stream
 * is one line with the message in its "result" field.
 */
public final class JsonFormat implements Format {
  private static final String CONTENT_TYPE = "application/json";

  /** Maximum length of a request. It is higher than for gRPC to allow for base64 encoding. */
  private static final int MAX_REQUEST_BYTES = 3 << 20;

  @Override
  public int nextRequest(Buffer arrived, boolean isAll, boolean isFirst) {
    if (arrived.length() > MAX_REQUEST_BYTES) {
      throw EtcdError.TOO_LARGE;
    }
    return isAll && isFirst ? arrived.length() : NONE;
  }

  @Override
  public <Q extends Message> Q read(Buffer arrived, int length, Q example) {
    return JsonMessages.read(arrived.getBytes(0, length), example);
  }

  @Override
  public byte[] write(Message answer, boolean isStream) {
    return JsonMessages.write(answer, isStream);
  }

  @Override
  public void begin(HttpServerResponse response, boolean isStream, int length) {
    response.putHeader("Content-Type", CONTENT_TYPE);
    if (isStream) {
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
    if (!hasBegun) {
      response.setStatusCode(status).putHeader("Content-Type", CONTENT_TYPE);
    }
    Map<String, Object> body = new LinkedHashMap<>();
    if (hasBegun) {
      body.put("grpc_code", error.code().number());
      body.put("http_code", status);
      body.put("message", error.getMessage());
      response.end(Buffer.buffer(JsonMessages.line(Map.of("error", body))));
    } else {
      // Some clients read "error", and other clients read "message".
      body.put("error", error.getMessage());
      body.put("message", error.getMessage());
      body.put("code", error.code().number());
      response.end(Buffer.buffer(JsonMessages.line(body)));
    }
  }
}
