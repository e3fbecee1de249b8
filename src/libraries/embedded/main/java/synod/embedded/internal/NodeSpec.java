package synod.embedded.internal;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Everything that is needed to start a node.
 *
 * @param members the voting members; empty if the settings define the cluster, or for a cluster of
 *     one node
 * @param settings values by path, which take precedence over the members and the file. Later
 *     entries override earlier ones
 */
public record NodeSpec(
    String name,
    List<Member> members,
    Map<String, Object> settings,
    @Nullable Path file,
    boolean servesClients) {

  /** A member that has all roles. */
  public record Member(String name, String host, int peerPort, int clientPort) {}
}
