package synod.cli.io;

/** A node that answers over HTTP, wherever it runs. */
public interface HttpNode {
  String name();

  /** Base URL of the node's HTTP interface, without a slash at the end. */
  String url();
}
