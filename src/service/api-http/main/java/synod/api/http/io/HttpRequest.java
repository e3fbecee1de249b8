package synod.api.http.io;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import synod.access.Requester;
import synod.access.users.Caller;
import synod.model.internal.Principal;
import synod.net.Exchange;

/** A request, as handlers see it. Confined to the event loop. */
public final class HttpRequest implements Requester {
  private final Exchange exchange;

  /** Runs if the client disconnects before the response. */
  private Runnable whenDisconnected = () -> {};

  private boolean isDisconnected;
  private volatile boolean isWaiting;

  /** Repeats the last check of the caller's permissions. */
  private Runnable accessCheck = () -> {};

  public HttpRequest(Exchange exchange) {
    this.exchange = exchange;
  }

  public Exchange exchange() {
    return exchange;
  }

  /** Returns {@code https} if the connection uses TLS, and {@code http} otherwise. */
  public String scheme() {
    return exchange.tlsSession() == null ? "http" : "https";
  }

  public String method() {
    return exchange.method();
  }

  /** Path and query as sent, percent-encoded. */
  public String target() {
    return exchange.target();
  }

  @Override
  public String client() {
    return exchange.client();
  }

  @Override
  public Principal principal() {
    return caller().principal();
  }

  /** The sender of the request. */
  public Caller caller() {
    return exchange.caller();
  }

  public Optional<String> getHeader(String name) {
    return Optional.ofNullable(exchange.header(name));
  }

  /** The trimmed value of a header; null if the request has none. */
  public @Nullable String header(String name) {
    return getHeader(name).map(String::trim).orElse(null);
  }

  /** Whether the request's HTTP method is read-only. */
  public boolean isRead() {
    return method().equals("GET") || method().equals("HEAD");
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
  @Override
  public void checkAccess() {
    accessCheck.run();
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

  /** The connection of a waiting request may be evicted. */
  @Override
  public void waitsFor(CompletionStage<?> stage, Runnable giveUp) {
    onDisconnect(giveUp);
    isWaiting = true;
    stage.whenComplete((done, failure) -> isWaiting = false);
  }

  boolean isWaiting() {
    return isWaiting;
  }

  @Override
  public boolean isClosed() {
    return isDisconnected;
  }

  /** Lets the client stop reading for longer than the clients of ordinary requests. */
  public void allowPause(Duration time) {
    exchange.response().allowPause(time);
  }

  /** Called when the exchange has ended, after which nothing waits for the response. */
  void ended() {
    isDisconnected = true;
    whenDisconnected.run();
  }
}
