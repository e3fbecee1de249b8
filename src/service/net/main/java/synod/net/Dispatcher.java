package synod.net;

/** Passes the requests of one listening address to the APIs. Called on the event loop. */
public interface Dispatcher {
  /**
   * Identifies the sender from the headers, before the request is admitted and before any of its
   * body is buffered. Must call {@link Exchange#identify}.
   */
  void identify(Exchange exchange);

  /** Answers a request that has been admitted. */
  void handle(Exchange exchange);

  /**
   * Answers a request that is malformed, or for which the server has no room.
   *
   * @param status the HTTP status
   */
  void refuse(Exchange exchange, int status, String detail);
}
