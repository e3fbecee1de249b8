package synod.benchmarks.report;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;

/** A metric that the benchmarks report. An unavailable value is {@link Double#NaN}. */
public enum Figure {
  RATE("perSecond", "OPS/S", 0),
  P50("p50Micros", "P50 us", 0),
  P90("p90Micros", "P90 us", 0),
  P99("p99Micros", "P99 us", 0),
  P999("p999Micros", "P99.9 us", 0),
  MAX("maxMicros", "MAX us", 0),
  /** CPU time of all servers per 1,000 operations. */
  SERVER_CPU("serverCpuMillisPer1000", "SERVER CPU ms/1000", 1),
  CLIENT_CPU("clientCpuMillisPer1000", "CLIENT CPU ms/1000", 1),
  CPU("cpuMillisPer1000", "CPU ms/1000", 1),
  /**
   * The JIT compilers' share of the servers' CPU time, which is small once the servers are warm.
   */
  JIT("compilerPercent", "JIT %", 0),
  /** Disk flushes per operation, summed over all servers. */
  FLUSHES("flushesPerOperation", "FLUSHES/OP", 3),
  /**
   * Write amplification: the bytes written to disk per byte of key and value data, averaged over
   * the servers.
   */
  WRITTEN("diskBytesPerBytePut", "DISK B/B", 2),
  /** The highest resident memory of any server. */
  RESIDENT("residentMiB", "RSS MiB", 0),
  PEAK_RESIDENT("peakResidentMiB", "PEAK RSS MiB", 0),
  /** Leader elections during the measurement; there should be none. */
  ELECTIONS("elections", "ELECTIONS", 0),
  FAILED("failed", "FAILED", 0),
  FIRST_WRITE("firstWriteSeconds", "time to the first write, s", 2),
  IDLE_CPU("idleCpuPercent", "CPU use of an idle node, % of a core", 1),
  GAP("gapMillis", "longest time without a write, ms: all clients", 0),
  CLIENT_GAP("clientGapMillis", "longest time without a write, ms: one client", 0),
  REGISTERED("registeredAgents", "agents that registered", 0),
  RESUMED("resumedWatches", "agents that resumed their watch", 0),
  RESUME_TIME("resumeSeconds", "time from the kill until all had resumed, s", 1),
  LOST_LEASES("lostLeases", "lost leases", 0),
  REGISTRATION_CPU("registrationCpuSeconds", "member's CPU time for the registrations, s", 1),
  RESTART_CPU(
      "restartCpuSeconds",
      "member's CPU time from its restart until it served and all had resumed, s",
      1),
  /** The duration of a feature at its usual size. */
  TIME("millis", "USUAL ms", 1),
  TENFOLD("tenfoldMillis", "TENFOLD ms", 1);

  /** Number of bytes in a mebibyte, the unit in which sizes are reported. */
  public static final double MEBIBYTE = 1 << 20;

  /** The metrics that are measured in each round. */
  static final Set<Figure> OF_ROUNDS = Collections.unmodifiableSet(EnumSet.range(RATE, FAILED));

  private final String field;
  private final String heading;
  private final int decimals;

  Figure(String field, String heading, int decimals) {
    this.field = field;
    this.heading = heading;
    this.decimals = decimals;
  }

  /** Returns the field name in the JSON results. */
  @JsonValue
  String field() {
    return field;
  }

  String heading() {
    return heading;
  }

  String format(double value) {
    return MeasurementReport.number(value, decimals);
  }
}
