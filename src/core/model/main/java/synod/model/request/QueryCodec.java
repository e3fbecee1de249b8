package synod.model.request;

import java.util.List;
import java.util.Optional;
import synod.model.ClusterMember;
import synod.model.HealthReport;
import synod.model.KeyChange;
import synod.model.KeyValue;
import synod.model.bytes.ByteReader;
import synod.model.bytes.ByteWriter;
import synod.model.bytes.CodecException;
import synod.model.internal.Query;

/**
 * Encodes and decodes a {@link Query} and its answer. The encoding has no version byte; the
 * enclosing record or message provides one. Malformed input causes a {@link CodecException} and no
 * other exception.
 */
public final class QueryCodec {
  // These type codes are part of the binary format and must never be reassigned.
  private static final int GET = 1;
  private static final int LIST_CHANGES = 3;
  private static final int LIST_SESSIONS = 4;
  private static final int RANGE = 5;
  private static final int GET_LEASE = 6;
  private static final int LIST_LEASES = 7;
  private static final int GET_REVISIONS = 8;
  private static final int LIST_MEMBERS = 9;
  private static final int GET_HEALTH = 10;

  private static final int KEY = 1;
  private static final int CHANGES = 3;
  private static final int SESSIONS = 4;
  private static final int PART_OF_RANGE = 5;
  private static final int UNREADABLE = 6;
  private static final int LEASE = 7;
  private static final int LEASES = 8;
  private static final int REVISIONS = 9;
  private static final int MEMBERS = 10;
  private static final int HEALTH = 11;

  /** The index of a verdict is its code in the format. */
  private static final List<HealthReport.Verdict> VERDICTS =
      List.of(
          HealthReport.Verdict.HEALTHY,
          HealthReport.Verdict.DEGRADED,
          HealthReport.Verdict.UNAVAILABLE);

  private QueryCodec() {}

  public static void writeQuery(ByteWriter to, Query query) {
    switch (query) {
      case Query.Get get -> to.oneByte(GET).bytes(get.key());
      case Query.ListChanges list -> {
        FieldCodec.writeRange(to.oneByte(LIST_CHANGES), list.keys());
        to.bool(list.wantPrevious())
            .varint(list.from())
            .varint(list.position())
            .varint(list.limit());
      }
      case Query.ListSessions list -> {
        to.oneByte(LIST_SESSIONS).string(list.client());
        to.optional(list.after(), FieldCodec::writeSessionId).varint(list.limit());
      }
      case Query.Range range -> {
        FieldCodec.writeSelection(to.oneByte(RANGE), range.selection());
        to.varint(range.revision() + 1).varint(range.changes());
      }
      case Query.GetLease get ->
          to.oneByte(GET_LEASE).varint(get.id()).bytes(get.after()).varint(get.limit());
      case Query.ListLeases list ->
          to.oneByte(LIST_LEASES).varint(list.after()).varint(list.limit());
      case Query.Revisions revisions ->
          FieldCodec.writeRange(to.oneByte(GET_REVISIONS), revisions.keys());
      case Query.ListMembers _ -> to.oneByte(LIST_MEMBERS);
      case Query.GetHealth _ -> to.oneByte(GET_HEALTH);
    }
  }

  public static Query readQuery(ByteReader from) {
    int kind = from.oneByte();
    return switch (kind) {
      case GET -> new Query.Get(from.bytes());
      case LIST_CHANGES ->
          new Query.ListChanges(
              FieldCodec.readRange(from),
              from.bool(),
              from.varint(),
              FieldCodec.readInt(from),
              FieldCodec.readInt(from));
      case LIST_SESSIONS ->
          new Query.ListSessions(
              from.string(), from.optional(FieldCodec::readSessionId), FieldCodec.readInt(from));
      case RANGE ->
          new Query.Range(
              FieldCodec.readSelection(from), from.varint() - 1, FieldCodec.readInt(from));
      case GET_LEASE -> new Query.GetLease(from.varint(), from.bytes(), FieldCodec.readInt(from));
      case LIST_LEASES -> new Query.ListLeases(from.varint(), FieldCodec.readInt(from));
      case GET_REVISIONS -> new Query.Revisions(FieldCodec.readRange(from));
      case LIST_MEMBERS -> new Query.ListMembers();
      case GET_HEALTH -> new Query.GetHealth();
      default -> throw from.malformed("no query of kind " + kind + " is known");
    };
  }

  public static void writeAnswer(ByteWriter to, Query.Answer answer) {
    switch (answer) {
      case Query.KeyAnswer key ->
          to.oneByte(KEY).optional(key.found(), FieldCodec::writeKeyValue).varint(key.revision());
      case Query.ChangesAnswer page -> {
        to.oneByte(CHANGES).list(page.changes(), QueryCodec::writeChange);
        to.varint(page.next())
            .varint(page.position())
            .varint(page.compacted())
            .varint(page.revision());
      }
      case Query.SessionsAnswer page -> {
        to.oneByte(SESSIONS).list(page.sessions(), QueryCodec::writeOpenSession);
        to.bool(page.more()).varint(page.revision());
      }
      case Query.RangeAnswer part -> {
        to.oneByte(PART_OF_RANGE).list(part.entries(), FieldCodec::writeKeyValue);
        to.bool(part.more()).varint(part.count()).optional(part.next(), ByteWriter::bytes);
        to.varint(part.readAt()).varint(part.revision());
      }
      case Query.Unreadable unreadable ->
          to.oneByte(UNREADABLE).varint(unreadable.oldest()).varint(unreadable.revision());
      case Query.LeaseAnswer lease -> {
        to.oneByte(LEASE).optional(lease.found(), QueryCodec::writeOpenLease);
        to.list(lease.keys(), ByteWriter::bytes).bool(lease.more()).varint(lease.revision());
      }
      case Query.LeasesAnswer page -> {
        to.oneByte(LEASES).list(page.leases(), QueryCodec::writeOpenLease);
        to.bool(page.more()).varint(page.revision());
      }
      case Query.RevisionsAnswer now ->
          to.oneByte(REVISIONS).varint(now.compacted()).varint(now.revision());
      case Query.MembersAnswer all ->
          to.oneByte(MEMBERS).list(all.members(), QueryCodec::writeMember).varint(all.revision());
      case Query.HealthAnswer health -> {
        writeHealth(to.oneByte(HEALTH), health.report());
        to.varint(health.revision());
      }
    }
  }

  public static Query.Answer readAnswer(ByteReader from) {
    int kind = from.oneByte();
    return switch (kind) {
      case KEY -> new Query.KeyAnswer(from.optional(FieldCodec::readKeyValue), from.varint());
      case CHANGES ->
          new Query.ChangesAnswer(
              from.list(QueryCodec::readChange),
              from.varint(),
              FieldCodec.readInt(from),
              from.varint(),
              from.varint());
      case SESSIONS ->
          new Query.SessionsAnswer(
              from.list(QueryCodec::readOpenSession), from.bool(), from.varint());
      case PART_OF_RANGE ->
          new Query.RangeAnswer(
              from.list(FieldCodec::readKeyValue),
              from.bool(),
              from.varint(),
              from.optional(ByteReader::bytes),
              from.varint(),
              from.varint());
      case UNREADABLE -> new Query.Unreadable(from.varint(), from.varint());
      case LEASE ->
          new Query.LeaseAnswer(
              from.optional(QueryCodec::readOpenLease),
              from.list(ByteReader::bytes),
              from.bool(),
              from.varint());
      case LEASES ->
          new Query.LeasesAnswer(from.list(QueryCodec::readOpenLease), from.bool(), from.varint());
      case REVISIONS -> new Query.RevisionsAnswer(from.varint(), from.varint());
      case MEMBERS -> new Query.MembersAnswer(from.list(QueryCodec::readMember), from.varint());
      case HEALTH -> new Query.HealthAnswer(readHealth(from), from.varint());
      default -> throw from.malformed("no answer of kind " + kind + " is known");
    };
  }

  private static void writeOpenSession(ByteWriter to, Query.OpenSession session) {
    FieldCodec.writeSessionId(to, session.id());
    to.string(session.client()).string(session.node());
    to.varint(session.ttlMillis()).varint(session.idleMillis()).varint(session.results());
  }

  private static Query.OpenSession readOpenSession(ByteReader from) {
    return new Query.OpenSession(
        FieldCodec.readSessionId(from),
        from.string(),
        from.string(),
        from.varint(),
        from.varint(),
        from.varint());
  }

  private static void writeOpenLease(ByteWriter to, Query.OpenLease lease) {
    to.varint(lease.id()).varint(lease.ttlMillis()).varint(lease.remainingMillis());
  }

  private static Query.OpenLease readOpenLease(ByteReader from) {
    return new Query.OpenLease(from.varint(), from.varint(), from.varint());
  }

  private static void writeChange(ByteWriter to, KeyChange change) {
    to.varint(change.revision()).varint(change.lease());
    to.bool(change.isDelete()).bytes(change.key());
    if (!change.isDelete()) {
      to.bytes(change.value()).varint(change.createRevision()).varint(change.version());
    }
    to.optional(change.previous().orElse(null), FieldCodec::writeKeyValue);
  }

  private static KeyChange readChange(ByteReader from) {
    long revision = from.varint();
    long lease = from.varint();
    boolean isDelete = from.bool();
    byte[] key = from.bytes();
    KeyChange change =
        isDelete
            ? KeyChange.deletion(revision, key)
            : new KeyChange(revision, key, from.bytes(), from.varint(), from.varint(), lease);
    KeyValue previous = from.optional(FieldCodec::readKeyValue);
    return previous == null ? change : change.withPrevious(previous);
  }

  private static void writeMember(ByteWriter to, ClusterMember member) {
    to.string(member.name()).string(member.host()).varint(member.peerPort()).bool(member.isVoter());
  }

  private static ClusterMember readMember(ByteReader from) {
    return new ClusterMember(from.string(), from.string(), FieldCodec.readInt(from), from.bool());
  }

  private static void writeHealth(ByteWriter to, HealthReport report) {
    to.oneByte(VERDICTS.indexOf(report.verdict())).string(report.summary());
    to.optional(report.leader().orElse(null), ByteWriter::string);
    to.varint(report.failuresTolerated()).list(report.findings(), QueryCodec::writeFinding);
  }

  private static HealthReport readHealth(ByteReader from) {
    return new HealthReport(
        FieldCodec.readOne(from, VERDICTS),
        from.string(),
        Optional.ofNullable(from.optional(ByteReader::string)),
        FieldCodec.readInt(from),
        from.list(QueryCodec::readFinding));
  }

  private static void writeFinding(ByteWriter to, HealthReport.Finding finding) {
    to.string(finding.check()).optional(finding.member().orElse(null), ByteWriter::string);
    to.string(finding.problem()).string(finding.action());
  }

  private static HealthReport.Finding readFinding(ByteReader from) {
    return new HealthReport.Finding(
        from.string(),
        Optional.ofNullable(from.optional(ByteReader::string)),
        from.string(),
        from.string());
  }
}
