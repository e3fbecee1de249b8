package synod.platform.text;

/** Measures how much two words differ, in order to suggest corrections for typing errors. */
public final class EditDistance {
  private EditDistance() {}

  /** Counts the substitutions, insertions and deletions that turn one word into the other. */
  public static int between(String one, String other) {
    return distance(one, other, 2);
  }

  /** Like {@link #between}, but a swap of adjacent characters counts as one edit instead of two. */
  public static int withSwaps(String one, String other) {
    return distance(one, other, 1);
  }

  private static int distance(String one, String other, int swapCost) {
    int[][] steps = new int[one.length() + 1][other.length() + 1];
    for (int i = 0; i <= one.length(); i++) {
      for (int j = 0; j <= other.length(); j++) {
        if (i == 0 || j == 0) {
          steps[i][j] = i + j;
          continue;
        }
        int changed = one.charAt(i - 1) == other.charAt(j - 1) ? 0 : 1;
        steps[i][j] =
            Math.min(steps[i - 1][j - 1] + changed, Math.min(steps[i - 1][j], steps[i][j - 1]) + 1);
        boolean isSwapped =
            i > 1
                && j > 1
                && one.charAt(i - 1) == other.charAt(j - 2)
                && one.charAt(i - 2) == other.charAt(j - 1);
        if (isSwapped) {
          steps[i][j] = Math.min(steps[i][j], steps[i - 2][j - 2] + swapCost);
        }
      }
    }
    return steps[one.length()][other.length()];
  }
}
