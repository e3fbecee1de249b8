package synod.cli.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import synod.testkit.FuzzTarget;

/** The fuzz target for parsing one line of a file written by {@code export}. */
public final class ExportFuzzTargets {
  public static final List<FuzzTarget> ALL =
      List.of(
          new FuzzTarget(
              "export",
              IllegalArgumentException.class,
              256,
              2 * FuzzTarget.SMALL,
              line -> KeyLine.parse(new String(line, UTF_8))));

  private ExportFuzzTargets() {}
}
