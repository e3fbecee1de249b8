package synod.storage.snapshot;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import synod.storage.file.Sha256;
import synod.testsupport.FuzzTarget;

/** Fuzz target for the header of a snapshot that nodes exchange. */
public final class SnapshotFuzzTargets {
  public static final List<FuzzTarget> ALL =
      List.of(
          new FuzzTarget(
              "snapshot",
              SnapshotException.class,
              128,
              FuzzTarget.SMALL,
              SnapshotFuzzTargets::header));

  private SnapshotFuzzTargets() {}

  /**
   * Adds the correct digest to an input that has none. An attacker can compute the digest, but a
   * fuzzer cannot guess it.
   */
  private static void header(byte[] input) {
    byte[] header = input;
    if (SnapshotHeader.length(input, input.length).isEmpty()) {
      String lines = new String(input, UTF_8);
      header = (lines + "sha256=" + Sha256.of(lines.getBytes(UTF_8)) + "\n").getBytes(UTF_8);
    }
    SnapshotHeader.decode(header).snapshot();
  }
}
