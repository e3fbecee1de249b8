package synod.cli.member;

import static java.util.Objects.requireNonNullElse;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import synod.admin.http.MembersHandler.MemberJson;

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

  boolean hasHost() {
    return host != null;
  }

  boolean isEmpty() {
    return host == null && peerPort == null && clientPort == null;
  }

  /** Returns the member with the parts of its address that the options specify. */
  MemberEntry applyTo(MemberEntry member) {
    MemberJson old = member.json();
    return member.withAddress(
        requireNonNullElse(host, old.host()),
        requireNonNullElse(peerPort, old.peerPort()),
        requireNonNullElse(clientPort, old.clientPort()));
  }
}
