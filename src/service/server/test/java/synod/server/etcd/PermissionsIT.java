package synod.server.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.Empty;
import io.grpc.CallOptions;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.security.crypto.bcrypt.BCrypt;
import synod.access.memory.MemoryBudget;
import synod.access.serving.SharedResources;
import synod.admin.etcd.AdminMethods;
import synod.admin.etcd.EtcdOptions;
import synod.api.etcd.rpc.EtcdError;
import synod.client.SynodClient;
import synod.client.Watch;
import synod.client.WatchQuery;
import synod.client.WriteOptions;
import synod.client.access.InternalClient;
import synod.client.config.ClientSettings;
import synod.client.exception.RefusedException;
import synod.client.exception.UnknownOutcomeException;
import synod.model.KeyChange;
import synod.model.Reason;
import synod.model.internal.Query;
import synod.model.request.Operation;
import synod.server.OneNode;
import synod.testsupport.Background;

/**
 * Tests which callers may make which calls while authentication is enabled. The expected results
 * are those of etcd 3.5.30, except that any user may ask for the status.
 */
@Timeout(60)
class PermissionsIT {
  private static final String OPERATOR = "operator-0123456789";
  private static final String WRITER = "writer-0123456789";
  private static final String ALMOST_ALL = "almost-all-0123456789";
  private static final String TOKENS =
      "root %s\nwrite %s\nwrite,admin,members,chaos %s\n".formatted(OPERATOR, WRITER, ALMOST_ALL);

  /** A password hash with the lowest bcrypt cost, so that logins are fast. */
  private static final String HASH = BCrypt.hashpw("secret", BCrypt.gensalt(4));

  private static final String DENIED = "etcdserver: permission denied";

  /**
   * Calls that need no login. The watch stream authorizes each watch separately, which another test
   * checks.
   */
  private static final Set<String> FOR_STRANGERS = Set.of("Check", "Authenticate", "Watch");

  /**
   * Calls that any user may make, subject to the key permissions of the user's roles. All unlisted
   * calls require root.
   */
  private static final Set<String> FOR_USERS =
      Set.of(
          ("Range RangeStream Put DeleteRange Txn LeaseGrant LeaseRevoke LeaseKeepAlive LeaseTimeToLive"
                  + " LeaseLeases MemberList Alarm UserGet RoleGet Lock Unlock Campaign Proclaim"
                  + " Leader Observe Resign Status")
              .split(" "));

  private static final HttpClient WEB = HttpClient.newHttpClient();

  @TempDir private static Path directory;
  private static Path tokens;
  private static int port;
  private static OneNode node;
  private static SharedResources resources;
  private static ManagedChannel channel;

  @BeforeAll
  static void start() throws IOException {

    tokens = Files.writeString(Files.createTempFile(directory, "tokens", null), TOKENS);
    node = new OneNode(directory, "synod.security.operator-tokens-file = \"" + tokens + "\"");
    port = node.port();
    resources = node.resources();
    channel = NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
    operate("auth/role/add", "{'name':'app'}");
    operate(
        "auth/role/grant",
        "{'name':'app','perm':{'permType':2,'key':'%s','range_end':'%s'}}"
            .formatted(base64("app/"), base64("app0")));
    addUser("root", "root");
    addUser("ann", "app");
    operate("auth/enable", "{}");
  }

  @AfterAll
  static void stop() {
    channel.shutdownNow();
    node.close();
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
  }

  private static String addUser(String name, String role) {
    operate("auth/user/add", "{'name':'%s','hashedPassword':'%s'}".formatted(name, HASH));
    operate("auth/user/grant", "{'user':'%s','role':'%s'}".formatted(name, role));
    return name;
  }

  private static String login(String user) {
    String request = "{'name':'%s','password':'secret'}".formatted(user);
    return ask("auth/authenticate", request, "").path("token").asText();
  }

  /** Sends a GET if the body is empty, and otherwise a POST of JSON written with single quotes. */
  private static <T> HttpResponse<T> send(
      String path, String body, String token, HttpResponse.BodyHandler<T> handler) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
            .version(HttpClient.Version.HTTP_1_1);
    if (!body.isEmpty()) {
      request.POST(HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')));
    }
    if (!token.isEmpty()) {
      request.header("Authorization", "Bearer " + token);
    }
    try {
      return WEB.send(request.build(), handler);
    } catch (IOException | InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  private static JsonNode ask(String call, String body, String token) {
    try {
      return new ObjectMapper()
          .readTree(send("/v3/" + call, body, token, BodyHandlers.ofString()).body());
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private static String error(String call, String body, String token) {
    return ask(call, body, token).findPath("message").asText();
  }

  private static void operate(String call, String body) {
    assertThat(error(call, body, OPERATOR)).isEmpty();
  }

  private static void put(String key, long lease) {
    operate("kv/put", "{'key':'%s','lease':%d}".formatted(base64(key), lease));
  }

  /** The error for an empty request over gRPC, as {@code CODE: text}; empty if there is none. */
  private static String grpcError(String name, String token) {
    Metadata headers = new Metadata();
    if (!token.isEmpty()) {
      headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
    }
    MethodDescriptor.Marshaller<Empty> empty = ProtoUtils.marshaller(Empty.getDefaultInstance());
    try {
      ClientCalls.blockingUnaryCall(
          ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers)),
          MethodDescriptor.newBuilder(empty, empty)
              .setType(MethodDescriptor.MethodType.UNARY)
              .setFullMethodName(name)
              .build(),
          CallOptions.DEFAULT.withDeadlineAfter(20, TimeUnit.SECONDS),
          Empty.getDefaultInstance());
      return "";
    } catch (StatusRuntimeException e) {
      return e.getMessage();
    }
  }

  @Test
  void everyCallIsRefusedUnlessItIsListedForTheCaller() {
    String ann = login("ann");
    Set<String> names = AdminMethods.withStore(resources, EtcdOptions.CONFIGURED).names();
    assertThat(names).hasSizeGreaterThan(45);
    for (String name : names) {
      String call = name.substring(name.indexOf('/') + 1);
      if (!FOR_STRANGERS.contains(call)) {
        assertThat(grpcError(name, "")).as(name).endsWith(": user name is empty");
        assertThat(grpcError(name, "made-up")).as(name).endsWith(": invalid auth token");
      }
      if (!FOR_STRANGERS.contains(call) && !FOR_USERS.contains(call)) {
        assertThat(grpcError(name, ann)).as(name).endsWith(": permission denied");
      }
    }
    assertThat(grpcError("grpc.health.v1.Health/Check", "")).isEmpty();
    assertThat(grpcError("etcdserverpb.Cluster/MemberList", ann)).isEmpty();
    assertThat(grpcError("etcdserverpb.Maintenance/Alarm", ann)).isEmpty();
    assertThat(error("maintenance/alarm", "{'action':'DEACTIVATE'}", ann)).isEqualTo(DENIED);
    assertThat(grpcError("etcdserverpb.Maintenance/Status", ann)).isEmpty();
    assertThat(error("maintenance/status", "{}", ann)).isEmpty();
  }

  @Test
  void aJsonCallMayCarryItsTokenAsMetadata() throws Exception {
    for (String header : List.of("Grpc-Metadata-Token", "Grpc-Metadata-Authorization")) {
      HttpRequest request =
          HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/v3/maintenance/status"))
              .header(header, login("ann"))
              .POST(HttpRequest.BodyPublishers.noBody())
              .build();

      assertThat(WEB.send(request, BodyHandlers.ofString()).statusCode()).as(header).isEqualTo(200);
    }
  }

  @Test
  void authErrorsHaveTheSameTextAsInEtcd() {
    assertThat(grpcError("etcdserverpb.KV/Compact", ""))
        .isEqualTo("INVALID_ARGUMENT: etcdserver: user name is empty");
    assertThat(grpcError("etcdserverpb.Maintenance/HashKV", ""))
        .isEqualTo("UNKNOWN: auth: user name is empty");
    assertThat(grpcError("v3lockpb.Lock/Lock", ""))
        .isEqualTo("UNKNOWN: etcdserver: user name is empty");
    assertThat(open("/v3/watch", "").next())
        .contains("rpc error: code = InvalidArgument desc = etcdserver: user name is empty");
  }

  /** jetcd logs in again after this response, but gives up if the whole stream fails. */
  @Test
  void anInvalidTokenCancelsTheWatchInsteadOfFailingItsStream() {
    String outdated = login(addUser("former", "root"));
    operate("auth/user/changepw", "{'name':'former','hashedPassword':'%s'}".formatted(HASH));

    for (String token : List.of("made-up", outdated)) {
      assertThat(open("/v3/watch", token).next())
          .contains("\"canceled\":true")
          .contains("rpc error: code = Unauthenticated desc = etcdserver: invalid auth token");
    }
  }

  @Test
  void aUserNeitherRenewsNorListsLeasesWithKeysOfOthers() {
    String ann = login("ann");
    assertThat(error("lease/grant", "{'ID':7,'TTL':600}", ann)).isEmpty();
    put("app/mine", 7);
    assertThat(error("lease/keepalive", "{'ID':7}", ann)).isEmpty();
    assertThat(ask("lease/leases", "{}", ann).findValuesAsText("ID")).contains("7");

    operate("lease/grant", "{'ID':8,'TTL':600}");
    for (int i = 0; i < 20; i++) {
      put("app/leased" + i, 8);
    }
    put("secret", 8);
    assertThat(error("lease/keepalive", "{'ID':8}", ann)).isEqualTo(DENIED);
    assertThat(error("lease/leases", "{}", ann)).isEqualTo(DENIED);
    try (SynodClient client = client("ann")) {
      assertThatThrownBy(() -> client.keepLease(8).block()).hasMessageContaining("roles");
      Query list = new Query.ListLeases(0, 10);
      assertThatThrownBy(
              () ->
                  InternalClient.operations(client)
                      .read(new Operation.LinearizableRead(list), null, answer -> answer)
                      .toCompletableFuture()
                      .join())
          .hasMessageContaining("roles");
    }
  }

  @Test
  void theJavaClientOfAUserCannotCompact() {
    try (SynodClient ann = client("ann")) {
      long revision = ann.put("app/compacted", "1").block().revision();
      assertThatThrownBy(() -> ann.compact(revision).block())
          .isInstanceOfSatisfying(
              RefusedException.class,
              e -> assertThat(e.reason()).isEqualTo(Reason.PERMISSION_DENIED))
          .hasMessageContaining("roles");
    }
  }

  @Test
  void aUserListsTheMembersButWatchesOnlyReadableKeys() {
    try (SynodClient ann = client("ann")) {
      assertThat(ann.members().block()).hasSize(1);
      Watch beyond = ann.watchEach(WatchQuery.between("app/", "b").from(1), change -> {});
      assertThatThrownBy(beyond.ended().toCompletableFuture()::join).hasMessageContaining("roles");
    }
  }

  @Test
  void aRefusedWatchDoesNotAffectTheOtherWatchesOfItsClient() throws Exception {
    try (SynodClient ann = client("ann")) {
      long next = ann.get("app/fed").block().revision() + 1;
      CompletableFuture<KeyChange> seen = new CompletableFuture<>();
      ann.watchEach(WatchQuery.key("app/fed").from(next), seen::complete);
      Watch beyond = ann.watchEach(WatchQuery.key("b").from(next), change -> {});
      ann.put("app/fed", "1").block();
      assertThat(seen.get(20, TimeUnit.SECONDS).text()).hasValue("1");
      assertThatThrownBy(beyond.ended().toCompletableFuture()::join).hasMessageContaining("roles");
    }
  }

  private static SynodClient client(String user) {
    return SynodClient.connect(
        ClientSettings.builder().address("127.0.0.1:" + port).user(user, "secret").build());
  }

  @Test
  void onlyATokenWithEveryPermissionChangesUsers() {
    String grant = "{'user':'ann','role':'root'}";
    assertThat(error("auth/user/grant", grant, WRITER)).isEqualTo(DENIED);
    assertThat(error("auth/user/grant", grant, ALMOST_ALL)).isEqualTo(DENIED);
    assertThat(error("auth/disable", "{}", ALMOST_ALL)).isEqualTo(DENIED);
    assertThat(error("maintenance/transfer-leadership", "{}", WRITER)).isEqualTo(DENIED);
  }

  /** Opens a stream for the keys under app/, and returns its lines. */
  private static Iterator<String> open(String path, String token) {
    String body =
        switch (path) {
          case "/v3/watch" ->
              "{'create_request':{'key':'%s','range_end':'%s'}}"
                  .formatted(base64("app/"), base64("app0"));
          case "/v3/election/observe" -> "{'name':'%s'}".formatted(base64("app"));
          default -> "";
        };
    return send(path, body, token, BodyHandlers.ofLines()).body().iterator();
  }

  private static String rest(Iterator<String> lines) {
    StringBuilder text = new StringBuilder();
    lines.forEachRemaining(text::append);
    return text.toString();
  }

  @ParameterizedTest
  @ValueSource(strings = {"/v3/watch", "/v3/election/observe", "/v1/events"})
  void aStreamEndsWhenItsCredentialsAreWithdrawn(String path) throws IOException {
    put("app/leader", 0);
    String changed = addUser("changed" + path, "root");
    String deleted = addUser("deleted" + path, "root");
    String temporary = "temporary-0123456789";
    setTokens(TOKENS + "read " + temporary);
    List<Iterator<String>> streams =
        List.of(open(path, login(changed)), open(path, login(deleted)), open(path, temporary));
    assertThat(streams).allSatisfy(lines -> assertThat(lines.next()).doesNotContain("\"error\""));

    operate("auth/user/changepw", "{'name':'%s','hashedPassword':'%s'}".formatted(changed, HASH));
    operate("auth/user/delete", "{'name':'%s'}".formatted(deleted));
    setTokens(TOKENS);
    put("app/later", 0);

    for (Iterator<String> lines : streams) {
      assertThat(rest(lines)).doesNotContain(base64("app/later"));
    }
  }

  @Test
  void aPasswordChangeWithoutAPasswordKeepsTheOldOne() {
    assertThat(error("auth/user/changepw", "{'name':'ann'}", login("root")))
        .contains("password is empty");
    assertThat(login("ann")).isNotEmpty();
  }

  @Test
  void aUserForCertificatesCannotBeGivenAPassword() {
    operate("auth/user/add", "{'name':'machine','options':{'no_password':true}}");
    assertThat(error("auth/user/changepw", "{'name':'machine','password':'secret'}", login("root")))
        .contains("no_password");
    assertThat(login("machine")).isEmpty();
  }

  @Test
  void aUserWithAnEmptyPasswordCannotLogInUntilItIsChanged() {
    operate("auth/user/add", "{'name':'blank'}");
    assertThat(error("auth/authenticate", "{'name':'blank'}", ""))
        .contains("authentication failed");
    operate("auth/user/changepw", "{'name':'blank','hashedPassword':'%s'}".formatted(HASH));
    assertThat(login("blank")).isNotEmpty();
  }

  @Test
  void aLargeRoleIsSentOnlyWhenThereIsMemoryForIt() throws Exception {
    String key = base64("k".repeat(10_000));
    operate("auth/role/add", "{'name':'large'}");
    operate("auth/role/grant", "{'name':'large','perm':{'key':'%s'}}".formatted(key));
    String token = login(addUser("owner", "large"));
    MemoryBudget answers = resources.answers();
    MemoryBudget.Reservation all = answers.reserve("a", answers.size()).get();
    CompletableFuture<JsonNode> role;
    try {
      role = Background.supply(() -> ask("auth/role/get", "{'role':'large'}", token));
      EtcdServerIT.await(
          () ->
              CompletableFuture.supplyAsync(() -> answers.tryReserve(0), resources.loop()).join()
                  == null);
      assertThat(role).isNotDone();
    } finally {
      all.release();
    }

    assertThat(role.get().findPath("key").asText()).isEqualTo(key);
  }

  @Test
  void aRevocationAfterAnHttpWriteWithholdsOnlyItsPreviousValue() throws Exception {
    HttpRequest put =
        HttpRequest.newBuilder(node.uri("/v1/kv/app/web?prev=true&timeout=30s"))
            .version(HttpClient.Version.HTTP_1_1)
            .header("Authorization", "Bearer " + login(addUser("web", "app")))
            .PUT(HttpRequest.BodyPublishers.ofString("new"))
            .build();

    HttpResponse<String> response =
        revokeAfterWrite("web", () -> WEB.sendAsync(put, BodyHandlers.ofString())).get();

    assertThat(response.statusCode()).isEqualTo(504);
    assertThat(response.body()).contains("was applied", "may not read").hasSizeLessThan(1_000);
  }

  @Test
  void aRevocationAfterAJavaClientsWriteDoesNotRefuseIt() throws Exception {
    try (SynodClient user = client(addUser("java", "app"))) {
      WriteOptions options = WriteOptions.DEFAULT.withPrevious();
      CompletableFuture<?> put =
          revokeAfterWrite(
              "java", () -> user.put("app/java", "new", options).toCompletableFuture());

      assertThatThrownBy(put::join).hasCauseInstanceOf(UnknownOutcomeException.class);
    }
  }

  /** Revokes a user's role while the response to a write of app/USER waits for memory. */
  private static <T> T revokeAfterWrite(String user, Supplier<T> write) throws Exception {
    String key = base64("app/" + user);
    operate("kv/put", "{'key':'%s','value':'%s'}".formatted(key, base64("x".repeat(20_000))));
    MemoryBudget answers = resources.answers();
    MemoryBudget.Reservation all = answers.reserve("a", answers.size()).get();
    try {
      T pending = write.get();
      String range = "{'key':'%s','keys_only':true}".formatted(key);
      EtcdServerIT.await(() -> ask("kv/range", range, OPERATOR).findPath("version").asInt() == 2);
      operate("auth/user/revoke", "{'name':'%s','role':'app'}".formatted(user));
      return pending;
    } finally {
      all.release();
    }
  }

  private static void setTokens(String text) throws IOException {
    Files.writeString(tokens, text);
    resources.nodeApi().config().security().tokens().orElseThrow().renew();
  }

  @Test
  void clientsCanResumeTheirWatchesWhenUsersAreEnabled() throws InterruptedException {
    operate("auth/disable", "{}");
    try (SynodClient ann = client("ann")) {
      Iterator<String> anonymous = open("/v3/watch", "");
      assertThat(anonymous.next()).contains("\"created\":true");
      BlockingQueue<String> seen = new LinkedBlockingQueue<>();
      long from = ann.put("app/before", "1").block().revision();
      ann.watch(
          WatchQuery.prefix("app/").from(from),
          (changes, revision) -> changes.forEach(each -> seen.add(new String(each.key(), UTF_8))));
      assertThat(seen.take()).isEqualTo("app/before");

      operate("auth/enable", "{}");
      put("app/after", 0);

      assertThat(seen.take()).isEqualTo("app/after");
      // etcd's clients respond to this status by authenticating and then retrying.
      assertThat(rest(anonymous))
          .contains(EtcdError.RECONNECT.getMessage())
          .doesNotContain(base64("app/after"));
    } finally {
      operate("auth/enable", "{}");
    }
  }

  @Test
  void failedLoginsRefusalsAndChangesAreCounted() {
    List<String> names = List.of("failed_logins", "refusals", "changes");
    List<Double> before = names.stream().map(PermissionsIT::counter).toList();

    ask("auth/authenticate", "{'name':'ann','password':'guess'}", "");
    ask("maintenance/status", "{}", "");
    send("/v1/status", "", "", BodyHandlers.discarding());
    operate("auth/role/add", "{'name':'counted'}");

    assertThat(names.stream().map(PermissionsIT::counter))
        .containsExactly(before.get(0) + 1, before.get(1) + 2, before.get(2) + 1);
  }

  private static double counter(String name) {
    return send("/metrics", "", "", BodyHandlers.ofString())
        .body()
        .lines()
        .filter(line -> line.startsWith("synod_auth_" + name + "_total "))
        .mapToDouble(line -> Double.parseDouble(line.split(" ")[1]))
        .findFirst()
        .orElseThrow();
  }
}
