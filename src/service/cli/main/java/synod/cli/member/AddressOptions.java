package synod.cli.member;

import com.fasterxml.jackson.databind.node.ObjectNode;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import synod.cli.io.JsonOutput;

/** Options for the address of a new or moved member. */
final class AddressOptions {
  @Option(names = "--host", paramLabel = "HOST", description = "The node's host name or address.")
  private @Nullable String host;

  @Option(
      names = "--peer-port",
      paramLabel = "PORT",
      description = "Port for other nodes (same as the first member's).")
  private @Nullable Integer peerPort;

  @Option(
      names = "--client-port",
      paramLabel = "PORT",
      description = "Port for clients (same as the first member's).")
  private @Nullable Integer clientPort;

  @Option(
      names = "--etcd-port",
      paramLabel = "PORT",
      description =
          "Port for etcd clients (same as the first member's, or the client port if that is taken).")
  private @Nullable Integer etcdPort;

  boolean hasHost() {
    return host != null;
  }

  boolean hasEtcdPort() {
    return etcdPort != null;
  }

  /**
   * Applies the specified address options to a member. Returns false if no option was specified.
   */
  boolean applyTo(MemberEntry member) {
    ObjectNode given =
        JsonOutput.object()
            .put("host", host)
            .put("peerPort", peerPort)
            .put("clientPort", clientPort)
            .put("etcdPort", etcdPort);
    member.json().setAll(given.removeNulls());
    return !given.isEmpty();
  }
}
