package synod.http.io;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.vertx.core.MultiMap;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import synod.http.ServerFixture;
import synod.http.admin.ChaosOrder;
import synod.http.admin.MembersHandler;
import synod.http.kv.LeaseId;
import synod.http.kv.SessionHandler;
import synod.http.kv.TransactionJson;
import synod.model.internal.AccessControl;
import synod.model.internal.Principal;
import synod.model.internal.Query;
import synod.server.UserTokens;
import synod.testkit.FuzzTarget;

/** The fuzz targets of the HTTP API. The first byte of an input selects the parser. */
public final class HttpFuzzTargets {
  private static final RequestOptions OPTIONS =
      new RequestOptions(ServerFixture.config(0).timing());

  private static final AccessControl ACCESS =
      new AccessControl(1, false, new byte[] {1}, new TreeMap<>(), new TreeMap<>());

  private static final List<Class<?>> BODIES =
      List.of(
          TransactionJson.class,
          MembersHandler.MembersJson.class,
          SessionHandler.Open.class,
          ChaosOrder.Schedule.class,
          ChaosOrder.Kill.class);

  private static final List<BiConsumer<HttpRequest, RequestTarget>> HEADS =
      List.of(
          (request, target) -> PercentEncoding.decodePath(target.only(Set.of("prev")).path()),
          OPTIONS::timeout,
          (request, target) -> OPTIONS.read(target, new Query.Get(target.bytes("prefix"))),
          (request, target) -> OPTIONS.session(request),
          (request, target) -> Conditions.ofWrite(request),
          (request, target) -> Conditions.holds(request, 1),
          (request, target) -> LeaseId.parse("lease", String.valueOf(target.text("lease"))));

  public static final List<FuzzTarget> ALL =
      List.of(
          new FuzzTarget(
              "http-json", Problem.class, 256, 4 * FuzzTarget.SMALL, HttpFuzzTargets::body),
          new FuzzTarget("http-head", Problem.class, 256, FuzzTarget.SMALL, HttpFuzzTargets::head),
          new FuzzTarget("tokens", Problem.class, 32, FuzzTarget.SMALL, HttpFuzzTargets::token));

  private HttpFuzzTargets() {}

  private static <T> T selected(List<T> choices, byte[] input) {
    if (input.length == 0) {
      throw Problem.invalid("the input is empty");
    }
    return choices.get((input[0] & 0xff) % choices.size());
  }

  private static void body(byte[] input) {
    Class<?> type = selected(BODIES, input);
    MultiMap headers = MultiMap.caseInsensitiveMultiMap().add("Content-Type", HttpResponse.JSON);
    HttpRequest request = new HttpRequest("POST", "/", headers, null, "::1");
    Object read = Json.read(request, Arrays.copyOfRange(input, 1, input.length), type);
    if (read instanceof TransactionJson transaction) {
      transaction.read();
    }
  }

  /** The first line is the request's target; the other lines are headers. */
  private static void head(byte[] input) {
    BiConsumer<HttpRequest, RequestTarget> parser = selected(HEADS, input);
    String[] lines = new String(input, 1, input.length - 1, ISO_8859_1).split("\n", -1);
    MultiMap headers = MultiMap.caseInsensitiveMultiMap();
    for (int i = 1; i < lines.length; i++) {
      int colon = lines[i].indexOf(':');
      try {
        headers.add(lines[i].substring(0, colon), lines[i].substring(colon + 1));
      } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
        throw Problem.invalid("the HTTP server refuses this header itself");
      }
    }
    HttpRequest request = new HttpRequest("PUT", lines[0], headers, null, "::1");
    RequestTarget.check(request);
    parser.accept(request, RequestTarget.of(request, ""));
  }

  private static void token(byte[] input) {
    UserTokens tokens = new UserTokens(Duration.ofHours(1), () -> 0, () -> "cluster");
    if (tokens.of(new String(input, ISO_8859_1), ACCESS).equals(Principal.NOBODY)) {
      throw Problem.invalid("the token is unknown");
    }
  }
}
