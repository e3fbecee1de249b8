package synod.cli.http;

/** A local or remote node that is reachable over HTTP. */
public interface HttpNode {
  String name();

  /** Base URL of the node's HTTP API, without a trailing slash. */
  String url();
}
