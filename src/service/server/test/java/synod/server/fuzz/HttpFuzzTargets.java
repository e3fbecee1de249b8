package synod.server.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import synod.access.users.UserTokens;
import synod.admin.http.ChaosRequest;
import synod.admin.http.MembersHandler;
import synod.api.http.io.Conditions;
import synod.api.http.io.HttpRequest;
import synod.api.http.io.Json;
import synod.api.http.io.PercentEncoding;
import synod.api.http.io.Problem;
import synod.api.http.io.RequestOptions;
import synod.api.http.io.RequestTarget;
import synod.api.http.kv.LeaseId;
import synod.api.http.kv.SessionHandler;
import synod.model.internal.AccessControl;
import synod.model.internal.Principal;
import synod.model.internal.Query;
import synod.net.Exchange;
import synod.net.FakeNetwork;
import synod.testsupport.FuzzTarget;

/** The fuzz targets of the HTTP API. The first byte of an input selects the parser. */
public final class HttpFuzzTargets {
  private static final RequestOptions OPTIONS =
      new RequestOptions(Duration.ofSeconds(5), Duration.ofSeconds(60));

  private static final AccessControl ACCESS =
      new AccessControl(1, false, new byte[] {1}, new TreeMap<>(), new TreeMap<>());

  private static final List<Class<?>> BODIES =
      List.of(
          MembersHandler.MembersJson.class,
          SessionHandler.Open.class,
          ChaosRequest.Schedule.class,
          ChaosRequest.Kill.class);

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
          new FuzzTarget(
              "http-head", Problem.class, 256, 4 * FuzzTarget.SMALL, HttpFuzzTargets::head),
          new FuzzTarget("tokens", Problem.class, 32, FuzzTarget.SMALL, HttpFuzzTargets::token));

  private static final HttpRequest JSON =
      new HttpRequest(FakeNetwork.exchange("POST / HTTP/1.0\r\nContent-Type: application/json"));

  private HttpFuzzTargets() {}

  private static <T> T selected(List<T> choices, byte[] input) {
    if (input.length == 0) {
      throw Problem.invalid("the input is empty");
    }
    return choices.get((input[0] & 0xff) % choices.size());
  }

  private static void body(byte[] input) {
    Class<?> type = selected(BODIES, input);
    Json.read(JSON, Arrays.copyOfRange(input, 1, input.length), type);
  }

  /** The first line is the request's target; the other lines are headers. */
  private static void head(byte[] input) {
    BiConsumer<HttpRequest, RequestTarget> parser = selected(HEADS, input);
    String[] parts = new String(input, 1, input.length - 1, ISO_8859_1).split("\n", 2);
    String headers = parts.length < 2 ? "" : "\r\n" + parts[1].replace("\n", "\r\n");
    Exchange exchange = FakeNetwork.exchange("PUT " + parts[0] + " HTTP/1.0" + headers);
    if (exchange == null) {
      throw Problem.invalid("the server refuses this request itself");
    }
    HttpRequest request = new HttpRequest(exchange);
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
