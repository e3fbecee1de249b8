package synod.node.health;

/** A way in which a {@link Limit} refuses or evicts a client. */
public enum Refusal {
  NEW_CLIENT(Limit.OPEN, "connection", "refused a new client"),
  NEW_STREAM(Limit.OPEN, "stream", "refused a call or a watch"),
  LARGE_BUFFERS(Limit.OPEN, "buffers", "closed a connection that held much memory"),
  REQUEST(Limit.REQUESTS, "full", "refused a request"),
  LATE_REQUEST(Limit.REQUESTS, "timeout", "refused a request that had waited too long"),
  STALLED_REQUEST(Limit.REQUESTS, "stalled", "aborted the request of a client that had stalled"),
  LATE_RESPONSE(Limit.RESPONSES, "timeout", "refused a request that had waited too long"),
  UNREAD_RESPONSE(Limit.RESPONSES, "stalled", "aborted a response that its client did not read"),
  UNAUTHENTICATED_EVICTED(
      Limit.STRANGERS, "connection", "closed the connection of an unauthenticated client"),
  UNAUTHENTICATED_REQUEST(
      Limit.STRANGERS, "request", "refused or aborted the request of an unauthenticated client"),
  LATE_CONNECTION(Limit.BACKLOG, "timeout", "closed a new connection that had waited too long"),
  NO_DESCRIPTOR(Limit.CONNECTIONS, "connection", "refused a new client"),
  OVERLOAD(Limit.GATEWAY, "overloaded", "refused a request");

  private final Limit limit;
  private final String reason;
  private final String message;

  /**
   * @param action what the node did, as the predicate of a sentence
   */
  Refusal(Limit limit, String reason, String action) {
    this.limit = limit;
    this.reason = reason;
    message =
        limit.description()
            + " (limit \""
            + limit.label()
            + "\"), so this node "
            + action
            + ". "
            + limit.remedy();
  }

  public Limit limit() {
    return limit;
  }

  /** The label in metrics, which is unique within the limit. */
  public String reason() {
    return reason;
  }

  /** The line for the log. */
  String message() {
    return message;
  }
}
