package synod.torture.upgrade;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import synod.cli.http.Http;
import synod.cli.io.CommandFailedException;
import synod.client.ReadOptions;
import synod.client.SynodClient;
import synod.client.SynodLock;
import synod.model.KeyValue;
import synod.torture.upgrade.MixedCluster.Node;

/**
 * Data that one build writes, and that every later build must still serve: a key with two versions,
 * a deleted key, a lock that stays held, and the users with their permissions.
 */
final class LastingData {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private LastingData() {}

  /** Writes the keys, and acquires the lock, which the client holds until it is closed. */
  static void write(SynodClient client) throws InterruptedException {
    client.put("changed", "first").block();
    client.put("changed", "second").block();
    client.put("deleted", "gone").block();
    client.delete("deleted").block();
    lock(client).acquire();
  }

  private static SynodLock lock(SynodClient client) {
    return client.lock("held", Duration.ofHours(1));
  }

  /**
   * Checks the data at one node.
   *
   * @param user a user with the role of {@link Users#APP}
   * @throws CommandFailedException if something is missing
   */
  static void check(Node node, Users users, String user) throws IOException {
    try (SynodClient client = SynodClient.connect(Users.settings(user, List.of(node), TIMEOUT))) {
      Optional<KeyValue> latest = client.get("changed").block().entry();
      require(latest.map(KeyValue::text).equals(Optional.of("second")), node, "has lost a key");
      ReadOptions past = ReadOptions.LINEARIZABLE.at(latest.orElseThrow().createRevision());
      Optional<String> first = client.get("changed", past).block().text();
      require(first.equals(Optional.of("first")), node, "has lost the history");
      require(client.get("deleted").block().entry().isEmpty(), node, "has a deleted key");
      require(lock(client).tryAcquire().isEmpty(), node, "grants a lock that is held");
    }
    String secret = node.url() + "/v1/kv/" + Users.FORBIDDEN;
    require(new Http(TIMEOUT).get(secret).status() == 401, node, "needs no login");
    require(users.http(Users.APP, TIMEOUT).get(secret).status() == 403, node, "ignores a role");
  }

  private static void require(boolean holds, Node node, String otherwise) {
    if (!holds) {
      throw new CommandFailedException(node.name() + " " + otherwise);
    }
  }
}
