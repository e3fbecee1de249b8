package synod.api.http;

import static synod.access.users.Requirement.DISCOVER;
import static synod.access.users.Requirement.INSPECT;
import static synod.access.users.Requirement.NONE;
import static synod.access.users.Requirement.READ_KEYS;
import static synod.access.users.Requirement.WRITE_KEYS;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import synod.access.Store;
import synod.access.serving.SharedResources;
import synod.access.users.Requirement;
import synod.api.http.io.Authorization;
import synod.api.http.io.Bodies;
import synod.api.http.io.HttpRequest;
import synod.api.http.io.HttpResponse;
import synod.api.http.io.PercentEncoding;
import synod.api.http.io.Problem;
import synod.api.http.io.RequestOptions;
import synod.api.http.io.RequestTarget;
import synod.api.http.kv.BatchHandler;
import synod.api.http.kv.KeyHandler;
import synod.api.http.kv.ListHandler;
import synod.api.http.kv.LoginHandler;
import synod.api.http.kv.SessionHandler;
import synod.api.http.kv.UsageHandler;
import synod.api.http.kv.Writes;

/**
 * The routing table of the HTTP API: the handler and required permission for each path and method.
 * It begins with the routes of the store, and the administration adds its own.
 */
public final class Routes {
  /** Matches any single path segment. */
  private static final String ANY = "*";

  public static final Set<String> TIMEOUT = Set.of("timeout");
  public static final Set<String> NO_PARAMETERS = Set.of();

  /** Answers a request on the event loop. Reports errors as a {@link Problem}. */
  public interface Handler {
    CompletionStage<HttpResponse> handle(HttpRequest request, RequestTarget target);
  }

  /**
   * One method of a resource.
   *
   * @param parameters the query parameters that it accepts
   * @param conditions the conditional headers that it evaluates
   * @param readsBody whether the handler reads the body. If not, a request with a body is refused
   */
  public record Route(
      Requirement needed,
      Handler handler,
      Set<String> parameters,
      Set<String> conditions,
      boolean readsBody) {}

  /**
   * The route of a request.
   *
   * @param wildcard the decoded path segment that {@link #ANY} matched, if the route has one
   */
  record Match(Route route, String wildcard) {}

  /** The routes at one path, by HTTP method. */
  public static final class Resource {
    private final Map<String, Route> routes = new LinkedHashMap<>();

    public Resource on(String method, Requirement needed, Handler handler, Set<String> parameters) {
      return on(method, new Route(needed, handler, parameters, Set.of(), false));
    }

    /** Registers a handler that reads the request's body. */
    public Resource onBody(
        String method, Requirement needed, Handler handler, Set<String> parameters) {
      return on(method, new Route(needed, handler, parameters, Set.of(), true));
    }

    public Resource on(String method, Route route) {
      routes.put(method, route);
      return this;
    }

    /** Registers the handler for both GET and HEAD. Not for streams, which support only GET. */
    public Resource onRead(Requirement needed, Handler handler, Set<String> parameters) {
      return on("GET", needed, handler, parameters).on("HEAD", needed, handler, parameters);
    }

    Route route(String method) {
      Route route = routes.get(method);
      if (route == null) {
        String allowed = String.join(", ", routes.keySet());
        throw new Problem(Problem.Type.METHOD_NOT_ALLOWED, "this resource takes " + allowed)
            .withHeader("Allow", allowed);
      }
      return route;
    }
  }

  private final SharedResources shared;

  private final Authorization authorization;
  private final RequestOptions options;
  private final Bodies bodies;

  private final KeyHandler keys;

  private final Map<String, Resource> resources = new HashMap<>();

  /** The number of segments in the longest path of {@link #resources}. */
  private int maxSegments;

  public Routes(SharedResources shared) {
    this.shared = shared;
    authorization = new Authorization(shared);
    options = new RequestOptions(shared.node().requestTimeout(), shared.node().requestTimeoutMax());
    bodies = new Bodies(shared.limits());
    Store store = shared.store();
    Writes writes = new Writes(store);
    keys = new KeyHandler(store, writes, bodies, options);
    addStore(store, writes);
    addSessions(store, writes);
  }

  private void addStore(Store store, Writes writes) {
    ListHandler list = new ListHandler(store, writes, options);
    at("/v1/kv")
        .onRead(READ_KEYS, list::get, ListHandler.PARAMETERS)
        .on("DELETE", WRITE_KEYS, list::delete, Set.of("prefix", "from", "to", "timeout"));
    UsageHandler usage = new UsageHandler(store, options);
    at("/v1/usage").onRead(READ_KEYS, usage::handle, UsageHandler.PARAMETERS);
    BatchHandler batch = new BatchHandler(shared, bodies, authorization);
    at(BatchHandler.PATH).onBody("POST", READ_KEYS, batch::handle, NO_PARAMETERS);
  }

  private void addSessions(Store store, Writes writes) {
    LoginHandler login = new LoginHandler(shared, authorization, options);
    at(LoginHandler.PATH).on("POST", NONE, login::handle, TIMEOUT);
    at(LoginHandler.PATH + "/renew").on("POST", DISCOVER, login::renew, NO_PARAMETERS);
    SessionHandler sessions = new SessionHandler(store, writes, bodies, options);
    at("/v1/sessions")
        .onRead(INSPECT, sessions::list, RequestOptions.readAnd("client", "after", "limit"))
        .onBody("POST", WRITE_KEYS, sessions::open, Set.of("ttl", "timeout"));
    at("/v1/sessions/*").on("DELETE", WRITE_KEYS, sessions::close, TIMEOUT);
    at("/v1/sessions/*/keep-alive").on("POST", WRITE_KEYS, sessions::keepAlive, TIMEOUT);
  }

  /** Parses the options that many routes share. */
  public RequestOptions options() {
    return options;
  }

  /** Returns the resource at a path, to which methods can be added before the server starts. */
  public Resource at(String path) {
    maxSegments = Math.max(maxSegments, path.split("/", -1).length);
    return resources.computeIfAbsent(path, first -> new Resource());
  }

  /**
   * The handler of all paths under {@link KeyHandler#PREFIX}. These paths are not in the routing
   * table, because a key may contain slashes or arbitrary bytes.
   */
  KeyHandler keys() {
    return keys;
  }

  /**
   * Finds the route for a method and a path, whose segments may be percent-encoded.
   *
   * @throws Problem if there is none
   */
  public Match find(String method, String path) {
    Located found = locate(path);
    if (found == null) {
      throw new Problem(Problem.Type.NOT_FOUND, "there is nothing at this path");
    }
    return new Match(found.resource().route(method), found.wildcard());
  }

  /** Passes a request to the handler of its route. */
  CompletionStage<HttpResponse> call(Route route, HttpRequest request, RequestTarget target) {
    return route.readsBody()
        ? route.handler().handle(request, target)
        : bodies.withoutBody(request, () -> route.handler().handle(request, target));
  }

  /** Whether any method has a route for this path. */
  boolean has(String path) {
    try {
      return locate(path) != null;
    } catch (Problem malformed) {
      return false;
    }
  }

  private record Located(Resource resource, String wildcard) {}

  private @Nullable Located locate(String path) {
    // Routing precedes authorization, so its cost must not grow with the number of segments.
    String[] parts = path.split("/", maxSegments + 1);
    for (int i = 0; i < parts.length; i++) {
      parts[i] = PercentEncoding.text(PercentEncoding.decodePath(parts[i]));
    }
    Resource resource = resources.get(String.join("/", parts));
    String wildcard = ANY;
    for (int i = 1; resource == null && i < parts.length; i++) {
      wildcard = parts[i];
      parts[i] = ANY;
      resource = resources.get(String.join("/", parts));
      parts[i] = wildcard;
    }
    return resource == null || wildcard == null ? null : new Located(resource, wildcard);
  }

  /** The requirement of every route, by method and path. Excludes the routes for single keys. */
  public Map<String, Requirement> requirements() {
    Map<String, Requirement> all = new LinkedHashMap<>();
    resources.forEach(
        (path, resource) ->
            resource.routes.forEach((method, route) -> all.put(method + " " + path, route.needed)));
    return all;
  }
}
