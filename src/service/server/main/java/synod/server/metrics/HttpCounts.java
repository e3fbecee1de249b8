package synod.server.metrics;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReferenceArray;
import synod.concurrent.LatencyHistogram;

/**
 * The durations of HTTP requests by resource, method and status. Only the first request of each
 * combination allocates memory. Written by the event loop, and read by any thread.
 */
public final class HttpCounts {
  /** The groups of paths that are counted separately. Grouping limits the number of time series. */
  public enum Resource {
    KEY("/v1/kv/", true),
    LIST("/v1/kv", true),
    BATCH("/v1/batch", false),
    WATCH("/v1/watch", false),
    SESSION("/v1/sessions", false),
    OTHER("", false);

    private static final List<Resource> ALL = List.of(values());

    private final String prefix;
    private final boolean isOperation;

    Resource(String prefix, boolean isOperation) {
      this.prefix = prefix;
      this.isOperation = isOperation;
    }

    /** Returns the resource to which a percent-encoded path belongs. */
    public static Resource of(String path) {
      int index = 0;
      while (!path.startsWith(ALL.get(index).prefix)) {
        index++;
      }
      return ALL.get(index);
    }

    /** Whether a request is exactly one operation on keys. */
    public boolean isOperation() {
      return isOperation;
    }
  }

  /** The requests with one combination of labels. */
  public record Series(Resource resource, String method, int status, LatencyHistogram latency) {}

  /** The method labels. The last label covers all methods that no route uses. */
  private static final List<String> METHODS =
      List.of("GET", "PUT", "POST", "DELETE", "HEAD", "OTHER");

  private static final int STATUS_LIMIT = 600;

  /** Indexed by resource and method, and then by status. */
  private final AtomicReferenceArray<AtomicReferenceArray<Series>> table =
      new AtomicReferenceArray<>(Resource.ALL.size() * METHODS.size());

  /** Records the time from the arrival of a request to the start of its response. */
  public void record(Resource resource, String method, int status, long nanos) {
    int known = METHODS.indexOf(method);
    int column = known < 0 ? METHODS.size() - 1 : known;
    int index = resource.ordinal() * METHODS.size() + column;
    AtomicReferenceArray<Series> byStatus = table.get(index);
    if (byStatus == null) {
      byStatus = new AtomicReferenceArray<>(STATUS_LIMIT);
      table.set(index, byStatus);
    }
    Series series = byStatus.get(status);
    if (series == null) {
      series = new Series(resource, METHODS.get(column), status, new LatencyHistogram());
      byStatus.set(status, series);
    }
    series.latency().record(nanos);
  }

  /** Returns a series for each combination of resource, method and status that has occurred. */
  public List<Series> series() {
    List<Series> all = new ArrayList<>();
    for (int index = 0; index < table.length(); index++) {
      AtomicReferenceArray<Series> byStatus = table.get(index);
      for (int status = 0; byStatus != null && status < STATUS_LIMIT; status++) {
        if (byStatus.get(status) != null) {
          all.add(byStatus.get(status));
        }
      }
    }
    return all;
  }
}
