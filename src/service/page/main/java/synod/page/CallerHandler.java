package synod.page;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import synod.access.Store;
import synod.access.users.Caller;
import synod.access.users.Requirement;
import synod.api.http.io.HttpRequest;
import synod.api.http.io.HttpResponse;
import synod.api.http.io.Json;
import synod.api.http.io.RequestTarget;
import synod.model.KeyRange;
import synod.model.internal.AccessControl;
import synod.model.internal.Principal;

/**
 * Reports who the caller is and what the caller may see: {@code GET /v1/caller}. The answer comes
 * from this node's users, so it needs no round trip to other nodes.
 */
public final class CallerHandler {
  private final Store store;

  public CallerHandler(Store store) {
    this.store = store;
  }

  /**
   * @param user omitted for an anonymous caller, and for a token of the configuration
   * @param mayInspect whether the caller may read the status and the events
   * @param mayWrite whether the caller may write any key
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  record CallerJson(
      @Nullable String user, boolean mayInspect, boolean mayWrite, List<RangeJson> readable) {}

  /**
   * @param to64 the exclusive end; omitted if the range has none
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  record RangeJson(byte[] from64, byte @Nullable [] to64) {
    static RangeJson of(KeyRange range) {
      return new RangeJson(range.key(), range.isOpen() ? null : range.end());
    }
  }

  public CompletionStage<HttpResponse> handle(HttpRequest request, RequestTarget target) {
    Caller caller = request.caller();
    Principal principal = request.principal();
    AccessControl users = store.users();
    CallerJson json =
        new CallerJson(
            users.users().containsKey(principal.user()) ? principal.user() : null,
            caller.check(Requirement.INSPECT) == Caller.Decision.ALLOWED,
            caller.mayWrite() && !users.permittedRanges(principal, true).isEmpty(),
            users.permittedRanges(principal, false).stream().map(RangeJson::of).toList());
    return Json.response(200, json).now();
  }
}
