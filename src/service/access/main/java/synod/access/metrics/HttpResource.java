package synod.access.metrics;

import java.util.List;
import java.util.Locale;

/** The groups of paths that are counted separately. Grouping limits the number of time series. */
public enum HttpResource {
  KEY("/v1/kv/", true),
  LIST("/v1/kv", true),
  BATCH("/v1/batch", false),
  SESSION("/v1/sessions", false),
  OTHER("", false);

  private static final List<HttpResource> ALL = List.of(values());

  private final String label = name().toLowerCase(Locale.ROOT);
  private final String prefix;
  private final boolean isOperation;

  HttpResource(String prefix, boolean isOperation) {
    this.prefix = prefix;
    this.isOperation = isOperation;
  }

  /** Returns the resource to which a percent-encoded path belongs. */
  public static HttpResource of(String path) {
    int index = 0;
    while (!path.startsWith(ALL.get(index).prefix)) {
      index++;
    }
    return ALL.get(index);
  }

  String label() {
    return label;
  }

  /** Whether a request is exactly one operation on keys. */
  public boolean isOperation() {
    return isOperation;
  }
}
