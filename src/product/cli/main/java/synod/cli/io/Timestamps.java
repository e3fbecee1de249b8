package synod.cli.io;

import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;

/** Formats the times of logs and transcripts. Microseconds keep the steps of Paxos in order. */
public final class Timestamps {
  private static final DateTimeFormatter FORMAT =
      DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss.SSSSSSXXX").withZone(ZoneId.systemDefault());

  private Timestamps() {}

  public static String format(Instant time) {
    return FORMAT.format(time);
  }
}
