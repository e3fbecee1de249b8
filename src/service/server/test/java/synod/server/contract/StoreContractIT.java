package synod.server.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.EnumSource.Mode.EXCLUDE;
import static synod.server.contract.WebClient.base64;
import static synod.server.contract.WebClient.json;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.security.crypto.bcrypt.BCrypt;
import synod.actorkit.KitWorker;
import synod.actorkit.PaxosTestKit;
import synod.client.SynodClient;
import synod.client.access.InternalClient;
import synod.client.config.ClientSettings;
import synod.node.health.Limit;
import synod.server.OneNode;
import synod.testsupport.Await;

/**
 * States what the store promises, once, and checks it through every interface. Each test has a user
 * who may read and write {@link #own}, and read {@link #LARGE}.
 */
@Timeout(60)
class StoreContractIT {
  private static final String OPERATOR = "operator-0123456789";
  private static final String HASH = BCrypt.hashpw("secret", BCrypt.gensalt(4));

  /** These keys hold more than the buffers of a connection do. */
  private static final String LARGE = "large/";

  enum Interface {
    GRPC,
    JSON,
    HTTP,
    JAVA,
    /** The application of an embedded replica has no user, and may do everything. */
    EMBEDDED,
    /** The actor test kit has no users either, and has a cluster of its own. */
    KIT
  }

  private static OneNode node;
  private static WebClient operator;
  private static PaxosTestKit kit;
  private static Door.Full root;
  private static int users;

  private final List<Door> doors = new ArrayList<>();
  private final String user = "user" + ++users;
  private final String own = user + "/";

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException {
    Path tokens =
        Files.writeString(Files.createTempFile(directory, "tokens", null), "root " + OPERATOR);
    node = new OneNode(directory, "synod.security.operator-tokens-file = \"" + tokens + "\"");
    operator = new WebClient(node.port(), OPERATOR);
    root = new JsonDoor(operator);
    kit = PaxosTestKit.start(3);
    addUser("root");
    operate("auth/enable", "{}");
    for (int i = 0; i < 400; i++) {
      root.put(LARGE + i, "x".repeat(100_000));
    }
  }

  @AfterAll
  static void stop() {
    root.close();
    kit.close();
    node.close();
  }

  @BeforeEach
  void admitUser() {
    addUser(user);
    grant("READWRITE", own);
    grant("READ", LARGE);
  }

  @AfterEach
  void disconnect() {
    doors.forEach(Door::close);
  }

  @ParameterizedTest
  @EnumSource
  void everyInterfaceReadsAnAcknowledgedWrite(Interface api) {
    Door writer = open(api);
    for (Interface other : sharingTheClusterOf(api)) {
      Door reader = open(other);
      writer.put(own + "k", "for " + other);
      assertThat(reader.get(own + "k", false)).hasValue("for " + other);
      assertThat(reader.get(own + "k", true)).hasValue("for " + other);
      writer.delete(own + "k");
      assertThat(reader.get(own + "k", false)).isEmpty();
    }
  }

  @ParameterizedTest
  @EnumSource
  void aWriteReturnsThePreviousValueOfAnySize(Interface api) {
    Door door = open(api);
    String large = "y".repeat(300_000);

    assertThat(door.replace(own + "k", "small")).isEmpty();
    assertThat(door.replace(own + "k", large)).hasValue("small");
    assertThat(door.get(own + "k", false)).hasValue(large);
    assertThat(door.replace(own + "k", "last")).hasValue(large);
  }

  @ParameterizedTest
  @EnumSource
  void aListIsWholeAndOrderedBeyondOnePage(Interface api) {
    List<String> values = IntStream.range(10, 22).mapToObj(i -> (i + " ").repeat(100_000)).toList();
    Door root = rootFor(api);
    values.reversed().forEach(value -> root.put(own + value.substring(0, 2), value));

    assertThat(open(api).list(own).equals(values))
        .as("all values, in the order of their keys")
        .isTrue();
  }

  @ParameterizedTest
  @EnumSource
  void aRangeIsCountedAndDeletedAsAWhole(Interface api) {
    Door door = open(api);
    Door root = rootFor(api);
    List.of("a", "b").forEach(key -> root.put(own + "in/" + key, "v"));
    root.put(own + "out", "kept");

    assertThat(door.count(own + "in/")).isEqualTo(2);
    door.deleteAll(own + "in/");
    assertThat(root.list(own)).containsExactly("kept");
  }

  @ParameterizedTest
  @EnumSource(names = "HTTP", mode = EXCLUDE)
  void aTransactionWritesAndReads(Interface api) {
    Door root = rootFor(api);
    root.put(own + "a", "old");

    assertThat(open(api).putAndList(own + "b", own)).first().isEqualTo("old");
    assertThat(root.count(own)).isEqualTo(2);
  }

  @ParameterizedTest
  @EnumSource(names = {"GRPC", "JSON", "JAVA"})
  void aTransactionNeedsThePermissionsOfAllItsSteps(Interface api) {
    Door door = open(api);

    assertDenied(
        () -> door.putAndList(own + "k", "secret/"), () -> door.putAndList(LARGE + "new", own));
    assertThat(root.get(own + "k", false)).isEmpty();
    assertThat(root.get(LARGE + "new", false)).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(names = {"JSON", "JAVA"})
  void aRevocationEndsTheStreamedAnswerOfAnAppliedWrite(Interface api) {
    Runnable rest = open(api).beginPutAndList(own + "k", LARGE);

    revoke();

    assertThatThrownBy(rest::run).isInstanceOf(RuntimeException.class);
    assertThat(root.get(own + "k", false)).isPresent();
  }

  @ParameterizedTest
  @EnumSource(names = {"JSON", "JAVA"})
  void anotherChangeOfTheUsersEndsNoStreamedAnswerOfAWrite(Interface api) {
    Runnable rest = open(api).beginPutAndList(own + "k", LARGE);

    grant("READ", "more/");

    assertThatCode(rest::run).doesNotThrowAnyException();
  }

  @ParameterizedTest
  @EnumSource(
      names = {"EMBEDDED", "KIT"},
      mode = EXCLUDE)
  void everyOperationNeedsItsPermission(Interface api) {
    String readable = user + "-read/";
    String writable = user + "-write/";
    grant("READ", readable);
    grant("WRITE", writable);
    root.put(readable + "k", "old");
    root.put(writable + "k", "old");
    Door door = open(api);

    assertThat(door.get(readable + "k", false)).hasValue("old");
    assertThat(door.list(readable)).containsExactly("old");
    assertDenied(
        () -> door.put(readable + "k", "new"),
        () -> door.replace(readable + "k", "new"),
        () -> door.delete(readable + "k"),
        () -> door.deleteAll(readable),
        () -> door.count(writable),
        () -> door.get(writable + "k", false),
        () -> door.get(writable + "k", true),
        () -> door.list(writable),
        () -> door.replace(writable + "k", "new"));
    assertThat(root.get(readable + "k", false)).hasValue("old");
    assertThat(root.get(writable + "k", false)).hasValue("old");
    door.put(writable + "k", "new");
    door.delete(writable + "k");
    door.deleteAll(writable);
  }

  @ParameterizedTest
  @EnumSource(
      names = {"EMBEDDED", "KIT"},
      mode = EXCLUDE)
  void aRevocationAppliesToTheNextRequest(Interface api) {
    Door door = open(api);
    door.put(own + "k", "v");

    revoke();

    assertDenied(
        () -> door.get(own + "k", false),
        () -> door.get(own + "k", true),
        () -> door.list(own),
        () -> door.count(own),
        () -> door.deleteAll(own),
        () -> door.put(own + "k", "new"),
        () -> door.delete(own + "k"));
  }

  @ParameterizedTest
  @EnumSource(names = "HTTP", mode = EXCLUDE)
  void aKeyEndsWithItsLease(Interface api) {
    Door.Full door = openFull(api);
    long lease = door.grantLease();
    door.attach(own + "k", lease);
    door.renewLease(lease);
    assertThat(door.keysOfLease(lease)).containsExactly(own + "k");
    assertThat(rootFor(api).leases()).contains(lease);

    door.revokeLease(lease);

    assertThat(door.get(own + "k", false)).isEmpty();
    assertThat(rootFor(api).leases()).doesNotContain(lease);
  }

  @ParameterizedTest
  @EnumSource(
      names = {"EMBEDDED", "KIT"},
      mode = EXCLUDE)
  void attachingAKeyNeedsThePermissionToWriteAllKeysOfTheLease(Interface api) {
    long readable = leaseWith("READ", user + "-read/");
    long writable = leaseWith("WRITE", user + "-write/");
    Door door = open(api);

    assertDenied(
        () -> door.attach(own + "k", readable), () -> door.attach(user + "-read/new", writable));
    door.attach(own + "k", writable);

    assertThat(root.keysOfLease(readable)).containsExactly(user + "-read/k");
    assertThat(root.keysOfLease(writable)).containsExactly(user + "-write/k", own + "k");
  }

  @ParameterizedTest
  @EnumSource(names = {"GRPC", "JSON", "JAVA"})
  void everyOperationOnALeaseNeedsThePermissionForItsKeys(Interface api) {
    long readable = leaseWith("READ", user + "-read/");
    long writable = leaseWith("WRITE", user + "-write/");
    Door.Full door = openFull(api);

    assertThat(door.keysOfLease(readable)).containsExactly(user + "-read/k");
    assertDenied(
        () -> door.renewLease(readable),
        () -> door.revokeLease(readable),
        () -> door.keysOfLease(writable),
        door::leases);
    door.renewLease(writable);
    door.revokeLease(writable);

    assertThat(root.leases()).contains(readable).doesNotContain(writable);
  }

  @ParameterizedTest
  @EnumSource(names = {"GRPC", "JSON", "JAVA"})
  void aRevocationAppliesToTheLeasesThatTheUserHasGranted(Interface api) {
    Door.Full door = openFull(api);
    long lease = door.grantLease();
    door.attach(own + "k", lease);

    revoke();

    assertDenied(
        () -> door.renewLease(lease), () -> door.revokeLease(lease), () -> door.keysOfLease(lease));
    assertThat(root.get(own + "k", false)).isPresent();
  }

  @ParameterizedTest
  @EnumSource(names = {"GRPC", "JSON", "JAVA"})
  void onlyRootCompacts(Interface api) {
    Door.Full door = openFull(api);

    assertDenied(() -> door.compact(2));
  }

  /** Grants a permission for a prefix, and returns a lease that has the key k with that prefix. */
  private long leaseWith(String permission, String prefix) {
    grant(permission, prefix);
    long lease = root.grantLease();
    root.attach(prefix + "k", lease);
    return lease;
  }

  @ParameterizedTest
  @EnumSource(names = {"GRPC", "JSON"})
  void aRevocationEndsAStreamedAnswer(Interface api) {
    Runnable rest = open(api).beginList(LARGE);

    revoke();

    assertThatThrownBy(rest::run).isInstanceOf(RuntimeException.class);
  }

  @ParameterizedTest
  @EnumSource(names = {"GRPC", "JSON"})
  void anotherChangeOfTheUsersEndsNoStreamedAnswer(Interface api) {
    Runnable rest = open(api).beginList(LARGE);

    grant("READ", "more/");

    assertThatCode(rest::run).doesNotThrowAnyException();
  }

  @ParameterizedTest
  @EnumSource(names = {"GRPC", "JSON", "JAVA"})
  void aWatchDeliversOnlyWhatItsUserMayRead(Interface api) {
    Door door = open(api);
    assertDenied(() -> door.watch("secret"));
    Iterator<String> values = door.watch(own + "k");
    root.put(own + "k", "before");
    assertThat(values.next()).isEqualTo("before");

    revoke();
    root.put(own + "k", "after");

    assertThat(values).isExhausted();
  }

  @ParameterizedTest
  @EnumSource(names = {"GRPC", "JSON"})
  void theMemoryOfAnAnswerReturnsWhenItsClientDisappears(Interface api) {
    assertMemoryReturns(Limit.RESPONSES, open(api), door -> door.beginList(LARGE));
  }

  @ParameterizedTest
  @EnumSource(names = {"JSON", "JAVA"})
  void theMemoryOfAWritesAnswerReturnsWhenItsClientDisappears(Interface api) {
    assertMemoryReturns(Limit.RESPONSES, open(api), door -> door.beginPutAndList(own + "k", LARGE));
  }

  /** The answers of {@code /v1} are short enough for a socket's buffers, unless there are many. */
  @ParameterizedTest
  @ValueSource(strings = {"/v1/kv?prefix=" + LARGE, "/v1/kv/" + LARGE + 1})
  void theMemoryOfAnswersReturnsWhenTheirHttpClientDisappears(String target) {
    assertMemoryReturns(
        Limit.RESPONSES,
        (HttpDoor) open(Interface.HTTP),
        door -> door.web().abandon("GET " + target, 0, 200));
  }

  @Test
  void theMemoryOfAnUploadReturnsWhenItsHttpClientDisappears() {
    assertMemoryReturns(
        Limit.REQUESTS,
        (HttpDoor) open(Interface.HTTP),
        door -> door.web().abandon("PUT /v1/kv/" + own + "k", 1_000_000, 1));

    assertThat(root.count(own)).isZero();
  }

  private static <D extends Door> void assertMemoryReturns(Limit limit, D door, Consumer<D> begin) {
    LongSupplier used = node.resources().pools().limits().gauges().get(limit).used();
    Await.until(() -> used.getAsLong() == 0);
    begin.accept(door);
    Await.until(() -> used.getAsLong() > 0);

    door.close();

    Await.until(() -> used.getAsLong() == 0);
  }

  @Test
  void aBackupEndsLikeAnyStreamWhenItsCredentialsAreWithdrawn() {
    operate("auth/user/grant", "{'user':'%s','role':'root'}".formatted(user));
    WebClient web = new WebClient(node.port(), login());
    doors.add(new JsonDoor(web));
    InputStream backup = web.call("maintenance/snapshot", "{}");

    operate("auth/user/changepw", "{'name':'%s','hashedPassword':'%s'}".formatted(user, HASH));

    assertThat(WebClient.text(backup).lines().toList().getLast())
        .hasSizeLessThan(1_000)
        .contains("no longer valid");
  }

  private String login() {
    return operate("auth/authenticate", "{'name':'%s','password':'secret'}".formatted(user))
        .path("token")
        .asText();
  }

  private static Set<Interface> sharingTheClusterOf(Interface api) {
    EnumSet<Interface> simulated = EnumSet.of(Interface.KIT);
    return simulated.contains(api) ? simulated : EnumSet.complementOf(simulated);
  }

  /** Returns a door with all permissions to the cluster of an interface. */
  private Door.Full rootFor(Interface api) {
    return api == Interface.KIT ? openFull(api) : root;
  }

  private Door.Full openFull(Interface api) {
    return (Door.Full) open(api);
  }

  private Door open(Interface api) {
    String token = login();
    Door door =
        switch (api) {
          case GRPC -> new GrpcDoor(node.port(), token);
          case JSON -> new JsonDoor(new WebClient(node.port(), token));
          case HTTP -> new HttpDoor(new WebClient(node.port(), token));
          case JAVA ->
              new JavaDoor(
                  SynodClient.connect(
                      ClientSettings.builder()
                          .address("127.0.0.1:" + node.port())
                          .user(user, "secret")
                          .build()),
                  new WebClient(node.port(), token));
          case EMBEDDED -> new JavaDoor(node.localClient(), new WebClient(node.port(), token));
          case KIT ->
              new JavaDoor(
                  InternalClient.create(new KitWorker(kit, "n2")),
                  new WebClient(node.port(), token));
        };
    doors.add(door);
    return door;
  }

  private static void assertDenied(Runnable... operations) {
    for (int i = 0; i < operations.length; i++) {
      assertThatThrownBy(operations[i]::run, "operation %d", i).isInstanceOf(Door.Denied.class);
    }
  }

  /** Adds a user with a role of the same name. */
  private static void addUser(String name) {
    operate("auth/role/add", "{'name':'%s'}".formatted(name));
    operate("auth/user/add", "{'name':'%s','hashedPassword':'%s'}".formatted(name, HASH));
    operate("auth/user/grant", "{'user':'%s','role':'%s'}".formatted(name, name));
  }

  private void grant(String permission, String prefix) {
    operate(
        "auth/role/grant",
        "{'name':'%s','perm':{'permType':'%s','key':'%s','range_end':'%s'}}"
            .formatted(user, permission, base64(prefix), base64(Door.endOf(prefix))));
  }

  private void revoke() {
    operate("auth/user/revoke", "{'name':'%s','role':'%s'}".formatted(user, user));
  }

  private static JsonNode operate(String method, String request) {
    return json(operator.call(method, request));
  }
}
