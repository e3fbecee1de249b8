package synod.node.state;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.membership.PeerReport;
import synod.model.bytes.ByteReader;
import synod.model.bytes.ByteWriter;

/**
 * What a node adds to its reports for the cluster's health and for admission control. It contains
 * durations instead of times, so that the receiver's clock does not matter.
 *
 * @param failure why a role has failed permanently; empty if none has
 * @param notReadyReason why a role is down or the node is not ready; {@link NotReadyReason#NONE}
 *     otherwise
 * @param differing the nodes whose replica differed from this node's at the last comparison
 * @param users null if the node does not know whether users are enabled
 * @param certificateSeconds the time until the certificate expires; null without TLS
 * @param backup null if the node takes no scheduled backups
 * @param akka null if the node does not use the Akka cluster
 * @param refusing the limits that have been refusing clients for some time
 * @param hangingFiles the files outside the data directory that do not answer
 * @param failing the maintenance tasks that keep failing
 */
public record NodeHealth(
    String failure,
    NotReadyReason notReadyReason,
    Space space,
    Memory memory,
    Software software,
    List<String> differing,
    @Nullable Users users,
    @Nullable Long certificateSeconds,
    @Nullable Backup backup,
    @Nullable Akka akka,
    List<Refusing> refusing,
    List<String> hangingFiles,
    List<Failing> failing) {

  /** How long before its expiry a certificate should be renewed. */
  private static final Duration CERTIFICATE_WARNING = Duration.ofDays(30);

  /** Whether a certificate that is valid for this much longer should be renewed. */
  public static boolean isDueForRenewal(Duration valid) {
    return valid.compareTo(CERTIFICATE_WARNING) < 0;
  }

  /**
   * The node's disk space.
   *
   * @param nearlyFull whether the free space is so low that puts are refused
   * @param overQuota whether the data has exceeded the quota, and not yet dropped to 10% below it
   * @param freeBytes rounded down to a power of two, unless the disk is nearly full
   * @param dataBytes the size that counts against the quota
   * @param quotaBytes 0 for no quota
   */
  public record Space(
      boolean nearlyFull, boolean overQuota, long freeBytes, long dataBytes, long quotaBytes) {}

  /** The node's heap, and the sizes that it expects the other members to support, in bytes. */
  public record Memory(long heap, long indexBytes, int maxRequestBytes) {}

  /**
   * The node's software.
   *
   * @param release such as 3.0.0; empty if the classes are not in a jar
   * @param level the highest feature level that the software supports
   * @param clusterLevel the cluster's feature level, as far as the node has applied the log
   */
  public record Software(String release, int level, int clusterLevel) {}

  /** Whether users are enabled, as of a revision of the users and roles. */
  public record Users(long revision, boolean areEnabled) {}

  /**
   * The state of the node's scheduled backups.
   *
   * @param ageSeconds the time since the last success; null before the first success
   * @param problem why the latest attempt failed; empty if it did not
   */
  public record Backup(long intervalSeconds, @Nullable Long ageSeconds, String problem) {}

  /**
   * The node's place in the Akka cluster.
   *
   * @param port the port at which other nodes reach the node's actor system
   * @param isPortFixed whether that port is configured, rather than any free port
   * @param hasJoined whether the node is in an Akka cluster, or is founding one
   * @param fallback which peers the node has not reached through Akka for a long time, and why, as
   *     the predicate of a sentence; empty if there are none
   * @param nomination null if the node is starting
   */
  public record Akka(
      int port,
      boolean isPortFixed,
      boolean hasJoined,
      String fallback,
      @Nullable Nomination nomination) {
    /** The condition of a node that uses Akka, but has not opened its port yet. */
    public static final Akka STARTING = new Akka(0, false, false, "", null);

    /** Whether the node neither joins the Akka cluster nor offers a route yet. */
    public boolean isStarting() {
      return nomination == null;
    }
  }

  /**
   * The node's part in choosing the founder of the Akka cluster.
   *
   * @param rank the node's position among its own seed nodes
   * @param founder the node that it nominates; empty if it has not chosen yet
   */
  public record Nomination(int rank, String founder) {}

  /** The name of a limit that refuses clients, and a sentence that says what to do about it. */
  public record Refusing(String limit, String remedy) {}

  /**
   * A task that keeps failing. It is sent as text, so that a node can show tasks that only a later
   * release knows.
   *
   * @param work the words that complete "The node fails to"
   */
  public record Failing(String work, String reason, String remedy) {}

  public byte[] encode() {
    ByteWriter to = notReadyReason.write(new ByteWriter().string(failure));
    to.bool(space.nearlyFull)
        .bool(space.overQuota)
        .varint(space.freeBytes)
        .varint(space.dataBytes)
        .varint(space.quotaBytes);
    to.varint(memory.heap).varint(memory.indexBytes).varint(memory.maxRequestBytes);
    return to.string(software.release)
        .varint(software.level)
        .varint(software.clusterLevel)
        .list(differing, ByteWriter::string)
        .optional(users, (out, each) -> out.varint(each.revision).bool(each.areEnabled))
        .optional(certificateSeconds, ByteWriter::varint)
        .optional(
            backup,
            (out, each) ->
                out.varint(each.intervalSeconds)
                    .optional(each.ageSeconds, ByteWriter::varint)
                    .string(each.problem))
        .optional(null, NodeHealth::writeAkka)
        .list(refusing, (out, each) -> out.string(each.limit).string(each.remedy))
        .list(hangingFiles, ByteWriter::string)
        .list(failing, (out, each) -> out.string(each.work).string(each.reason).string(each.remedy))
        .optional(akka, NodeHealth::writeAkka)
        .toBytes();
  }

  private static void writeAkka(ByteWriter to, Akka akka) {
    to.varint(akka.port).bool(akka.isPortFixed).bool(akka.hasJoined).string(akka.fallback);
    to.optional(akka.nomination, (out, own) -> out.varint(own.rank).string(own.founder));
  }

  /**
   * Reads the condition in a report. A later version may append fields.
   *
   * @throws synod.model.bytes.CodecException if it is malformed
   */
  public static NodeHealth of(PeerReport report) {
    ByteReader from = new ByteReader(report.health());
    String failure = from.string();
    NotReadyReason notReadyReason = NotReadyReason.read(from);
    Space space = new Space(from.bool(), from.bool(), from.varint(), from.varint(), from.varint());
    Memory memory = new Memory(from.varint(), from.varint(), from.intVarint());
    Software software = new Software(from.string(), from.intVarint(), from.intVarint());
    List<String> differing = from.list(ByteReader::string);
    Users users = from.optional(in -> new Users(in.varint(), in.bool()));
    Long certificate = from.optional(ByteReader::varint);
    Backup backup =
        from.optional(in -> new Backup(in.varint(), in.optional(ByteReader::varint), in.string()));
    // Release 3.1 offers its routes here, and ends before the last field. Its messages through Akka
    // differ, so each release takes the other for a node with the transport direct.
    from.optional(NodeHealth::readAkka);
    List<Refusing> refusing = from.list(in -> new Refusing(in.string(), in.string()));
    List<String> hangingFiles = from.list(ByteReader::string);
    List<Failing> failing = from.list(in -> new Failing(in.string(), in.string(), in.string()));
    Akka akka = from.remaining() > 0 ? from.optional(NodeHealth::readAkka) : null;
    return new NodeHealth(
        failure,
        notReadyReason,
        space,
        memory,
        software,
        differing,
        users,
        certificate,
        backup,
        akka,
        refusing,
        hangingFiles,
        failing);
  }

  private static Akka readAkka(ByteReader from) {
    return new Akka(
        from.intVarint(),
        from.bool(),
        from.bool(),
        from.string(),
        from.optional(in -> new Nomination(in.intVarint(), in.string())));
  }
}
