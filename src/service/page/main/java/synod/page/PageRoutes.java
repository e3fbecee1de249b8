package synod.page;

import static synod.access.users.Requirement.DISCOVER;
import static synod.access.users.Requirement.INSPECT;
import static synod.access.users.Requirement.NONE;
import static synod.access.users.Requirement.READ_KEYS;
import static synod.api.http.Routes.NO_PARAMETERS;

import java.util.Set;
import synod.access.serving.SharedResources;
import synod.api.http.Routes;
import synod.node.NodeApi;

/** The routes of the live page and of its feeds. */
public final class PageRoutes {
  private PageRoutes() {}

  public static void addTo(Routes routes, SharedResources shared, ClusterView view) {
    NodeApi nodeApi = shared.nodeApi();
    EventsHandler events = new EventsHandler(view, nodeApi.config().self().name());
    routes
        .at("/v1/events")
        .on("GET", INSPECT, events::handle, Set.of("kind", "node", "slot", "key"));
    LocksHandler locks = new LocksHandler(shared.store(), routes.options());
    routes.at("/v1/locks").onRead(READ_KEYS, locks::handle, LocksHandler.PARAMETERS);
    routes
        .at("/v1/caller")
        .onRead(DISCOVER, new CallerHandler(shared.store())::handle, NO_PARAMETERS);
    PageHandler page = new PageHandler(shared.cors(), nodeApi.threads().blocking());
    routes.at("/").onRead(NONE, (request, target) -> page.file("index.html"), NO_PARAMETERS);
    routes
        .at("/page/*")
        .onRead(NONE, (request, target) -> page.file(target.wildcard()), NO_PARAMETERS);
  }
}
