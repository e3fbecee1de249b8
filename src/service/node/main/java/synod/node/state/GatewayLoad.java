package synod.node.state;

/**
 * What the gateway publishes. It is only displayed.
 *
 * @param requestsInFlight the requests that the gateway has accepted and not answered
 * @param requestsWaiting the requests in flight that have not yet been sent to the leader
 */
public record GatewayLoad(int requestsInFlight, int requestsWaiting) {
  /** The load of a gateway that does not run. */
  public static final GatewayLoad NONE = new GatewayLoad(0, 0);
}
