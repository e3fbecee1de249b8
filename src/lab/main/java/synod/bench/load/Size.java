package synod.bench.load;

import java.util.ArrayList;
import java.util.List;

/**
 * The size of a cluster and its data. A run may measure several sizes, each on new clusters.
 *
 * @param varied the size parameter that the run varies; null if the run measures only one size
 */
public record Size(int nodes, int keys, int valueBytes, Varied varied) {
  /**
   * The name and current value of the size parameter that a run varies, such as the number of
   * nodes.
   */
  public record Varied(String name, int value) {}

  /**
   * Returns all sizes that a run measures.
   *
   * @throws IllegalArgumentException if more than one list has several values
   */
  public static List<Size> of(List<Integer> nodes, List<Integer> keys, List<Integer> valueBytes) {
    List<Size> sizes = new ArrayList<>();
    for (int cluster : nodes) {
      for (int count : keys) {
        for (int bytes : valueBytes) {
          Varied varied =
              nodes.size() > 1
                  ? new Varied("nodes", cluster)
                  : keys.size() > 1
                      ? new Varied("keys", count)
                      : valueBytes.size() > 1 ? new Varied("value bytes", bytes) : null;
          sizes.add(new Size(cluster, count, bytes, varied));
        }
      }
    }
    if (sizes.size() > Math.max(nodes.size(), Math.max(keys.size(), valueBytes.size()))) {
      throw new IllegalArgumentException(
          "only one of --nodes, --keys and --value-bytes may have several values");
    }
    if (sizes.stream().distinct().count() < sizes.size()) {
      throw new IllegalArgumentException(
          "a value of --nodes, --keys or --value-bytes is listed twice");
    }
    return sizes;
  }
}
