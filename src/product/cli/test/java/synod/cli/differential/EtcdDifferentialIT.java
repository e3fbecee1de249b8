package synod.cli.differential;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static synod.cli.differential.Rpc.AUTHENTICATE;
import static synod.cli.differential.Rpc.AUTH_DISABLE;
import static synod.cli.differential.Rpc.AUTH_ENABLE;
import static synod.cli.differential.Rpc.AUTH_STATUS;
import static synod.cli.differential.Rpc.CAMPAIGN;
import static synod.cli.differential.Rpc.COMPACT;
import static synod.cli.differential.Rpc.DELETE;
import static synod.cli.differential.Rpc.GRANT;
import static synod.cli.differential.Rpc.KEEP_ALIVE;
import static synod.cli.differential.Rpc.LEADER;
import static synod.cli.differential.Rpc.LEASES;
import static synod.cli.differential.Rpc.LOCK;
import static synod.cli.differential.Rpc.PROCLAIM;
import static synod.cli.differential.Rpc.PUT;
import static synod.cli.differential.Rpc.RANGE;
import static synod.cli.differential.Rpc.RESIGN;
import static synod.cli.differential.Rpc.REVOKE;
import static synod.cli.differential.Rpc.ROLE_ADD;
import static synod.cli.differential.Rpc.ROLE_DELETE;
import static synod.cli.differential.Rpc.ROLE_GET;
import static synod.cli.differential.Rpc.ROLE_GRANT;
import static synod.cli.differential.Rpc.ROLE_LIST;
import static synod.cli.differential.Rpc.ROLE_REVOKE;
import static synod.cli.differential.Rpc.TIME_TO_LIVE;
import static synod.cli.differential.Rpc.TXN;
import static synod.cli.differential.Rpc.UNLOCK;
import static synod.cli.differential.Rpc.USER_ADD;
import static synod.cli.differential.Rpc.USER_DELETE;
import static synod.cli.differential.Rpc.USER_GET;
import static synod.cli.differential.Rpc.USER_GRANT;
import static synod.cli.differential.Rpc.USER_LIST;
import static synod.cli.differential.Rpc.USER_REVOKE;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Message;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.testsupport.Background;

/**
 * Sends the same requests to Synod and to etcd 3.5, which run as separate processes, and compares
 * the responses field by field. docs/internals/verification.md describes the system properties.
 */
@Tag("etcd")
class EtcdDifferentialIT {
  private static final long SEED = Long.getLong("differential.seed", 1);
  private static final int STEPS = Integer.getInteger("differential.steps", 500);

  private static final Rpc[] MANAGEMENT = {
    USER_ADD,
    USER_GET,
    USER_LIST,
    USER_DELETE,
    USER_GRANT,
    USER_GRANT,
    USER_REVOKE,
    ROLE_ADD,
    ROLE_ADD,
    ROLE_GET,
    ROLE_GET,
    ROLE_LIST,
    ROLE_DELETE,
    ROLE_GRANT,
    ROLE_GRANT,
    ROLE_REVOKE,
    AUTH_STATUS,
    AUTHENTICATE
  };
  private static final Rpc[] RESTRICTED = {
    PUT,
    PUT,
    RANGE,
    RANGE,
    DELETE,
    TXN,
    TXN,
    TXN,
    GRANT,
    REVOKE,
    TIME_TO_LIVE,
    USER_GET,
    USER_LIST,
    ROLE_GET,
    ROLE_ADD,
    AUTH_STATUS,
    COMPACT,
    KEEP_ALIVE,
    LEASES
  };

  @TempDir private Path directory;
  private ServerPair servers;
  private RandomRequests random;

  @Test
  void synodRespondsAsEtcdDoesExceptForTheListedDifferences() throws IOException {
    try (ComparedServer etcd = ComparedServer.etcd(directory);
        ComparedServer synod =
            ComparedServer.synod(System.getProperty("differential.synod"), directory)) {
      etcd.awaitReady();
      synod.awaitReady();
      servers = new ServerPair(etcd, synod, SEED);
      random =
          new RandomRequests(new Random(SEED), () -> servers.revision, () -> servers.compacted);
      requestsThatGrowWhenParsed();
      Examples examples = new Examples(servers);
      examples.atTheStart();
      for (int step = 0; step < STEPS; step++) {
        step();
      }
      users();
      largeListsBesideAWriter();
      examples.atTheEnd();
      servers.assertNoDifferences();
      System.out.printf("Seed %d: %d comparisons%n", SEED, servers.compared());
    }
  }

  private void step() {
    if (random.oneIn(25)) {
      WatchRound.run(servers, random, () -> send(random.pick(PUT, PUT, TXN, DELETE, REVOKE)));
    } else if (random.oneIn(40)) {
      send(COMPACT);
    } else if (random.oneIn(15)) {
      lockOrElection();
    } else if (random.oneIn(7)) {
      send(random.pick(GRANT, GRANT, GRANT, REVOKE, KEEP_ALIVE, TIME_TO_LIVE, LEASES));
    } else {
      send(random.pick(PUT, PUT, PUT, RANGE, RANGE, RANGE, TXN, TXN, TXN, TXN, DELETE));
    }
  }

  private void send(Rpc rpc) {
    servers.send(rpc, random.next(rpc), random.oneIn(6));
  }

  /**
   * Makes random lock and election calls. Only one lease competes for ownership at a time, so that
   * no call blocks.
   */
  private void lockOrElection() {
    long lease = random.pick(1, 2, 3);
    String key = "lock/" + lease;
    servers.call(random.pick(LOCK, CAMPAIGN), "name: 'lock' lease: %d", lease);
    long created = servers.revision;
    for (int calls = random.pick(0, 2, 4); calls > 0; calls--) {
      String leader =
          "leader { name: 'lock' key: '%s' lease: %d rev: %d }"
              .formatted(key, lease, random.pick(created, created, created - 1));
      switch (random.pick(CAMPAIGN, LOCK, PROCLAIM, RESIGN, LEADER, UNLOCK)) {
        case CAMPAIGN -> enterAgain(CAMPAIGN, lease);
        case LOCK -> enterAgain(LOCK, lease);
        case PROCLAIM -> servers.call(PROCLAIM, "%s value: 'y'", leader);
        case RESIGN -> servers.call(RESIGN, leader);
        default -> send(random.pick(LEADER, LEADER, PROCLAIM, RESIGN, UNLOCK));
      }
    }
    servers.call(UNLOCK, "key: '%s'", key);
  }

  /** Known difference "lock-retry": etcd gets a put where only Synod would write the key again. */
  private void enterAgain(Rpc rpc, long lease) {
    String value = rpc == CAMPAIGN ? "value: 'x'" : "";
    String condition = rpc == CAMPAIGN ? "target: VALUE " + value : "result: GREATER version: 0";
    String put = "request_put { key: 'lock/%d' lease: %1$d ignore_value: true }".formatted(lease);
    servers.etcd.call(
        TXN, TXN.request("compare { key: 'lock/%d' %s } success { %s }", lease, condition, put));
    servers.call(rpc, "name: 'lock' lease: %d %s", lease, value);
  }

  /**
   * Compares two large range reads during concurrent writes. Synod builds the smaller response in
   * memory, and streams the larger response in parts.
   */
  private void largeListsBesideAWriter() {
    for (int key = 0; key < 20; key++) {
      servers.call(PUT, "key: 'large/%02d' value: '%s'", key, ("" + key % 10).repeat(500_000));
      if (key == 4) {
        listBesideAWriter("", 10);
        listBesideAWriter("sort_target: MOD sort_order: DESCEND limit: 4", 3);
      }
    }
    listBesideAWriter("", 2);
    listBesideAWriter("keys_only: true", 2);
  }

  /**
   * Lists Synod's keys during concurrent writes, and then replays the writes on etcd. Each response
   * from Synod must equal etcd's response for the revision in the response header.
   */
  private void listBesideAWriter(String options, int times) {
    String list = "key: 'large/' range_end: 'large0' " + options;
    Message put = PUT.request("key: 'large/last'");
    AtomicBoolean isDone = new AtomicBoolean();
    List<ObjectNode> written = new ArrayList<>();
    Runnable writes =
        () -> {
          while (!isDone.get()) {
            written.add(servers.synod.call(PUT, put));
          }
        };
    CompletableFuture<Void> writer = Background.run(writes);
    List<ObjectNode> lists = new ArrayList<>();
    for (int i = 0; i < times; i++) {
      lists.add(servers.synod.call(RANGE, RANGE.request(list)));
    }
    isDone.set(true);
    writer.join();
    written.forEach(actual -> servers.compare("a put", servers.etcd.call(PUT, put), actual));
    for (ObjectNode actual : lists) {
      long revision = ServerPair.revision(actual);
      ObjectNode expected =
          servers.etcd.call(RANGE, RANGE.request(list + " revision: " + revision));
      expected.withObject("/header").put("revision", "" + revision);
      servers.compare("RANGE beside a writer " + list, expected, actual);
    }
  }

  /**
   * Sends requests that are within the size limit but would take many times more memory if they
   * were fully parsed.
   */
  private void requestsThatGrowWhenParsed() {
    String key = "\n\1a";
    String group = "\173".repeat(90) + "\174".repeat(90);
    raw(RANGE, "nested unknown groups", key + group.repeat(11_600));
    raw(RANGE, "unknown empty fields", key + "\172\0".repeat(700_000));
    raw(TXN, "empty comparisons", "\n\0".repeat(1_000_000));
    raw(TXN, "empty nested transactions", "\22\2\42\0".repeat(500_000));
    raw(RANGE, "a truncated field", "\n\5a");
    servers.call(RANGE, "key: 'a'");
  }

  private void raw(Rpc rpc, String content, String bytes) {
    byte[] request = bytes.getBytes(ISO_8859_1);
    servers.compare(
        "%s of %d bytes with %s".formatted(rpc, request.length, content),
        servers.etcd.call(rpc, request),
        servers.synod.call(rpc, request));
  }

  /** Manages users and roles at random, and then repeats random requests as a restricted user. */
  private void users() {
    for (int step = 0; step < STEPS / 10; step++) {
      send(random.pick(MANAGEMENT));
    }
    servers.call(USER_DELETE, "name: 'root'");
    servers.call(AUTH_ENABLE, "");
    for (String name : List.of("root", "app")) {
      servers.call(USER_ADD, "name: '%s' password: 'secret'", name);
      servers.call(ROLE_ADD, "name: '%s'", name);
      servers.call(USER_GRANT, "user: '%s' role: '%1$s'", name);
    }
    servers.call(ROLE_GRANT, "name: 'app' perm { permType: READWRITE key: 'a' range_end: 'b' }");
    servers.call(ROLE_GRANT, "name: 'app' perm { permType: READ key: 'b' range_end: '\\0' }");
    servers.call(ROLE_GRANT, "name: 'app' perm { permType: WRITE key: '\\0' }");
    servers.call(AUTH_ENABLE, "");
    // Send only valid requests, since the errors differ otherwise (known difference "strangers").
    for (Rpc rpc : List.of(PUT, RANGE, DELETE, UNLOCK)) {
      servers.call(rpc, "key: 'a'");
    }
    for (Rpc rpc :
        List.of(GRANT, REVOKE, KEEP_ALIVE, LEASES, COMPACT, USER_LIST, AUTH_STATUS, AUTH_DISABLE)) {
      servers.call(rpc, "");
    }
    servers.send(KEEP_ALIVE, KEEP_ALIVE.request(""), true);
    servers.call(PUT, "key: 'a' value: '%s'", "v".repeat(9_000));
    logIn("app");
    for (int step = 0; step < STEPS / 8; step++) {
      Rpc rpc = random.pick(RESTRICTED);
      Message request = random.next(rpc);
      if (!Tolerances.hasEmptyRange(Rpc.json(request))) {
        servers.send(rpc, request, random.oneIn(6));
      }
    }
    logIn("root");
    servers.call(AUTH_DISABLE, "");
    logIn("");
  }

  private void logIn(String name) {
    Message login = AUTHENTICATE.request("name: '%s' password: 'secret'", name);
    for (ComparedServer server : List.of(servers.etcd, servers.synod)) {
      server.token = name.isEmpty() ? "" : server.call(AUTHENTICATE, login).path("token").asText();
    }
  }
}
