package synod.http.io;

import io.vertx.core.MultiMap;
import java.util.Map;
import java.util.Optional;
import synod.model.internal.Principal;
import synod.server.Caller;

/** A request, as handlers see it. Confined to the event loop. */
public final class HttpRequest {
  /**
   * The body of a request. It can be read only once, and reading must start when the request
   * arrives.
   */
  interface Body {
    /** The length announced by the client; -1 if unknown. */
    long announced();

    /** Whether the request is HTTP/1.0 without a length, so that its body cannot be delimited. */
    default boolean lacksLength() {
      return false;
    }

    void read(Reader reader);

    /** Stops the client from sending more of the body. Bytes already in flight still arrive. */
    default void pause() {}

    /** Lets the client continue sending after {@link #pause}. */
    default void resume() {}
  }

  /** Receives a body as it arrives. */
  interface Reader {
    void take(byte[] bytes);

    void end();

    /** Called if the rest of the body is missing or invalid. */
    void broken();
  }

  /** Approximate heap size of a request, including its handler's futures. */
  private static final int BASE_BYTES = 2 << 10;

  /** Heap overhead of one header, excluding its name and value. */
  private static final int HEADER_BYTES = 160;

  private final String method;
  private final String target;
  private final MultiMap headers;
  private final Body body;
  private final String client;

  private volatile boolean waits;

  /** The sender of the request; null until the credentials have been read. */
  private Caller caller;

  /** Runs if the client disconnects before the response. */
  private Runnable whenDisconnected = () -> {};

  private boolean isDisconnected;
  private boolean hasTls;

  /** Repeats the last check of the caller's permissions. */
  private Runnable accessCheck = () -> {};

  /**
   * @param target path and query as sent, percent-encoded
   * @param client the client's IP address
   */
  HttpRequest(String method, String target, MultiMap headers, Body body, String client) {
    this.method = method;
    this.target = target;
    this.headers = headers;
    this.body = body;
    this.client = client;
  }

  void setTls(boolean hasTls) {
    this.hasTls = hasTls;
  }

  /** Returns {@code https} if the connection uses TLS, and {@code http} otherwise. */
  public String scheme() {
    return hasTls ? "https" : "http";
  }

  public String method() {
    return method;
  }

  /** Path and query as sent, percent-encoded. */
  String target() {
    return target;
  }

  /** The client's IP address. */
  public String client() {
    return client;
  }

  /** The sender's identity, used for permission checks. */
  public Principal principal() {
    return caller == null ? Principal.NOBODY : caller.principal();
  }

  /** Returns the sender of the request, or null if the credentials have not been read yet. */
  public Caller caller() {
    return caller;
  }

  void setCaller(Caller sender) {
    caller = sender;
  }

  public Optional<String> getHeader(String name) {
    return Optional.ofNullable(headers.get(name));
  }

  /** The trimmed value of a header; null if the request has none. */
  String header(String name) {
    return getHeader(name).map(String::trim).orElse(null);
  }

  /** Whether the request's HTTP method is read-only. */
  public boolean isRead() {
    return method.equals("GET") || method.equals("HEAD");
  }

  Body body() {
    return body;
  }

  void setAccessCheck(Runnable check) {
    accessCheck = check;
  }

  /**
   * Rechecks the caller's permissions after a wait, during which a token may have been revoked. May
   * be called from any thread.
   *
   * @throws Problem if the request is no longer allowed
   */
  public void checkAccess() {
    accessCheck.run();
  }

  /** The estimated heap size in bytes of the request and its handler, excluding the body. */
  long heapBytes() {
    // The target counts twice: once as text, and once as the keys decoded from the text.
    long bytes = BASE_BYTES + 2L * target.length();
    for (Map.Entry<String, String> header : headers) {
      bytes += HEADER_BYTES + header.getKey().length() + header.getValue().length();
    }
    return bytes;
  }

  /**
   * Sets the task to run if the client disconnects before the response ends, replacing any earlier
   * task. The task runs immediately if the client has already disconnected.
   */
  public void onDisconnect(Runnable task) {
    whenDisconnected = task;
    if (isDisconnected) {
      task.run();
    }
  }

  /**
   * Sets whether the request is idle while it waits. The connection of a waiting request may be
   * evicted.
   */
  public void setWaiting(boolean waiting) {
    waits = waiting;
  }

  boolean isWaiting() {
    return waits;
  }

  void disconnected() {
    isDisconnected = true;
    whenDisconnected.run();
  }
}
