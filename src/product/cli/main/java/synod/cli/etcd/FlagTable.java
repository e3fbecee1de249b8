package synod.cli.etcd;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** All of etcd's flags and how Synod handles each, as listed in {@code synod/etcd-flags.txt}. */
public final class FlagTable {
  private static final String EXPERIMENTAL = "[experimental-]";
  private static final int HELP_WIDTH = 100;
  private static final String HELP_INDENT = "      ";

  enum Support {
    SUPPORTED,
    IGNORED,
    REFUSED
  }

  /**
   * @param spelling the name as documented, which may start with {@code [experimental-]}
   * @param value the placeholder for the value; empty for a switch
   * @param neutral the value with which an ignored or refused flag is accepted silently
   */
  record Flag(String spelling, String value, String neutral, Support support, String description) {
    String name() {
      return spelling.replace(EXPERIMENTAL, "");
    }

    boolean isSwitch() {
      return value.isEmpty();
    }
  }

  /** Groups of flags that share a description. */
  static final List<List<Flag>> ROWS = read();

  private static final Map<String, Flag> BY_NAME = index();

  private FlagTable() {}

  private static List<List<Flag>> read() {
    List<List<Flag>> rows = new ArrayList<>();
    Support support = Support.SUPPORTED;
    for (String line : text().lines().filter(each -> !each.isEmpty()).toList()) {
      int end = line.indexOf(" | ");
      if (line.startsWith("#")) {
        continue;
      }
      if (end < 0) {
        support = Support.valueOf(line);
        continue;
      }
      List<Flag> row = new ArrayList<>();
      for (String flag : line.substring(0, end).split(" ", -1)) {
        String[] neutral = flag.split(":", 2);
        String[] name = neutral[0].split("=", 2);
        boolean isSwitch = name.length == 1;
        row.add(
            new Flag(
                name[0],
                isSwitch ? "" : name[1],
                neutral.length > 1 ? neutral[1] : isSwitch ? "false" : "",
                support,
                line.substring(end + 3)));
      }
      rows.add(List.copyOf(row));
    }
    return List.copyOf(rows);
  }

  private static String text() {
    try (InputStream table = FlagTable.class.getResourceAsStream("/synod/etcd-flags.txt")) {
      return new String(Objects.requireNonNull(table).readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Map<String, Flag> index() {
    Map<String, Flag> byName = new HashMap<>();
    for (List<Flag> row : ROWS) {
      for (Flag flag : row) {
        byName.put(flag.name(), flag);
        byName.put(flag.spelling().replace(EXPERIMENTAL, "experimental-"), flag);
      }
    }
    return Map.copyOf(byName);
  }

  static Optional<Flag> find(String name) {
    return Optional.ofNullable(BY_NAME.get(name));
  }

  static Set<String> names() {
    return BY_NAME.keySet();
  }

  /** Returns the supported flags with their descriptions, for {@code --help}. */
  public static String help() {
    StringBuilder help = new StringBuilder();
    for (List<Flag> row : ROWS) {
      if (row.get(0).support() == Support.SUPPORTED) {
        row.forEach(
            flag ->
                help.append(("  --" + flag.name() + " " + flag.value()).stripTrailing())
                    .append('\n'));
        String words = row.get(0).description().replace("`", "") + " ";
        String line = "(.{1," + (HELP_WIDTH - HELP_INDENT.length()) + "}) ";
        help.append(words.replaceAll(line, HELP_INDENT + "$1\n"));
      }
    }
    return help.toString();
  }
}
