package synod.server.admin;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Generates docs/reference/metrics.md from the names, types, labels and descriptions in a scrape.
 */
final class MetricsReference {
  private static final Pattern FAMILY =
      Pattern.compile("# HELP (\\w+) (.*)\n# TYPE \\w+ (\\w+)\n(.*)");
  private static final Pattern LABEL = Pattern.compile("(\\w+)=\"");

  private static final String INTRODUCTION =
      """
      # Metrics

      <!-- Generated in a source tree from a running node: scripts/test -Dtest=OperationsDocIT -Ddocs.update -->

      Every node serves these metrics at `/metrics`, in Prometheus's text format. Counters start at 0 when the process starts.
      The [monitoring guide](../operate/monitoring.md) explains the alerts. The Prometheus client's standard `jvm_*` metrics of memory,
      garbage collection and threads are also available.
      """;

  /** The types of the metrics, by name. */
  final SortedMap<String, String> types = new TreeMap<>();

  private final SortedMap<String, String> rows = new TreeMap<>();

  MetricsReference(String scrape) {
    FAMILY
        .matcher(scrape)
        .results()
        .forEach(
            family -> {
              types.put(family.group(1), family.group(3));
              rows.put(
                  family.group(1),
                  "| `%s%s` | %s | %s. |\n"
                      .formatted(
                          family.group(1),
                          labels(family.group(4)),
                          family.group(3),
                          family.group(2).replaceFirst("\\.$", "")));
            });
  }

  private static String labels(String series) {
    StringJoiner labels = new StringJoiner(",", "{", "}").setEmptyValue("");
    LABEL
        .matcher(series)
        .results()
        .map(label -> label.group(1))
        .filter(label -> !label.equals("le"))
        .forEach(labels::add);
    return labels.toString();
  }

  String markdown() {
    StringBuilder text = new StringBuilder(INTRODUCTION);
    for (boolean isOwn : List.of(false, true)) {
      text.append(isOwn ? "\n## Synod's own metrics\n" : "\n## Metrics with etcd's names\n");
      text.append("\n| Metric | Type | Meaning |\n|---|---|---|\n");
      for (Map.Entry<String, String> row : rows.entrySet()) {
        String name = row.getKey();
        if (name.startsWith("synod_") == isOwn && !name.startsWith("jvm_")) {
          text.append(row.getValue());
        }
      }
    }
    return text.toString();
  }
}
