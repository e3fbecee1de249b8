package synod.http.io;

import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import synod.server.Backpressure;

/**
 * Passes the body of a request from the connection to its reader. Once the body has ended or
 * failed, this object drops its reference to the connection, because a handler may outlive the
 * connection. Confined to the event loop.
 */
final class RequestBody implements HttpRequest.Body {
  private final long announced;
  private final boolean lacksLength;
  private final Runnable sendContinue;
  private final Runnable cutOff;

  /** The consumer of the body. If null, the body is read and discarded, up to a limit. */
  private HttpRequest.Reader reader;

  /** Pauses and resumes the client; null once the body has ended. */
  private Backpressure backpressure;

  private boolean isPaused;
  private long received;
  private boolean hasArrived;
  private boolean awaitsContinue;

  /**
   * @param sendContinue sends the status 100 Continue
   * @param cutOff aborts the request
   */
  RequestBody(HttpServerRequest wire, Runnable sendContinue, Runnable cutOff) {
    this.sendContinue = sendContinue;
    this.cutOff = cutOff;
    MultiMap headers = wire.headers();
    // HTTP/1.1 treats a missing Content-Length as zero, but HTTP/1.0 requires the header (RFC 1945,
    // 7.2.2).
    lacksLength = wire.version() == HttpVersion.HTTP_1_0 && !headers.contains("Content-Length");
    // In HTTP/2, only the end of the stream marks the end of the body, regardless of the headers.
    boolean isHttp2 = wire.version() == HttpVersion.HTTP_2;
    announced = announced(headers, isHttp2 ? -1 : 0);
    hasArrived = announced == 0 && !isHttp2;
    if (!hasArrived) {
      backpressure = new Backpressure(wire);
      awaitsContinue = "100-continue".equalsIgnoreCase(headers.get("Expect"));
      wire.handler(this::receive).endHandler(end -> ended()).exceptionHandler(failure -> broken());
    }
  }

  private static long announced(MultiMap headers, long withoutLength) {
    if (headers.contains("Transfer-Encoding")) {
      return -1;
    }
    String length = headers.get("Content-Length");
    try {
      return length == null ? withoutLength : Long.parseLong(length);
    } catch (NumberFormatException e) {
      return -1; // The request has already been rejected.
    }
  }

  @Override
  public long announced() {
    return announced;
  }

  @Override
  public boolean lacksLength() {
    return lacksLength;
  }

  boolean hasArrived() {
    return hasArrived;
  }

  /** Whether the client is still waiting for the status 100 Continue before it sends the body. */
  boolean awaitsContinue() {
    return awaitsContinue;
  }

  @Override
  public void read(HttpRequest.Reader to) {
    reader = to;
    if (hasArrived) {
      ended();
    } else if (awaitsContinue) {
      awaitsContinue = false;
      sendContinue.run();
    }
  }

  @Override
  public void pause() {
    if (backpressure != null) {
      isPaused = true;
      backpressure.pause();
    }
  }

  @Override
  public void resume() {
    if (backpressure != null) {
      isPaused = false;
      backpressure.resume((int) announced);
    }
  }

  private void receive(Buffer bytes) {
    received += bytes.length();
    if (reader != null) {
      reader.take(bytes.getBytes());
    } else if (received > Bodies.MAX_DISCARDED_BYTES) {
      cutOff.run();
    }
  }

  private void ended() {
    dropBackpressure();
    hasArrived = true;
    if (announced >= 0 && received != announced) {
      broken();
    } else if (reader != null) {
      reader.end();
    }
  }

  /** Resumes reading from the connection if the body ended while reading was paused. */
  private void dropBackpressure() {
    if (isPaused) {
      resume();
    }
    backpressure = null;
  }

  private void broken() {
    dropBackpressure();
    if (reader != null) {
      reader.broken();
    }
  }
}
