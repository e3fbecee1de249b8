package synod.torture.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the checker by injecting one error at a time into a correct, hand-written history. */
class EtcdCheckerTest {
  private static final String A2 = kv("a", "1", 2, 2, 1, 0);
  private static final String A3 = kv("a", "2", 2, 3, 2, 0);
  private static final String B3 = kv("b", "3", 3, 3, 1, 0);
  private static final String C4 = kv("c", "4", 4, 4, 1, 7);
  private static final String D5 = kv("d", "5", 5, 5, 1, 7);
  private static final String E9 = kv("e", "6", 9, 9, 1, 8);

  /**
   * A correct history with one call per line. The columns are the name, the start and end in
   * seconds, the method, the request, and the result. The result is either an error, or the header
   * revision followed by the rest of the response. In the lines of a watch, the part of the name
   * before "#" identifies the watch.
   */
  private static final String CORRECT =
      """
      put | 1 2 | Put | key:'t/a' value:'1' | 2
      txn | 3 4 | Txn | compare{key:'t/a' target:MOD mod_revision:2} success{request_range{key:'t/b'}} success{request_put{key:'t/a' value:'2' prev_kv:true}} success{request_put{key:'t/b' value:'3'}} success{request_range{ALL limit:1}} | 3 succeeded:true responses{response_range{header{revision:2}}} responses{response_put{header{revision:3} prev_kv{A2}}} responses{response_put{header{revision:3}}} responses{response_range{header{revision:3} kvs{A3} count:2 more:true}}
      guard | 5 6 | Txn | compare{key:'t/a' target:VALUE value:'1'} success{request_put{key:'t/a' value:'x'}} | 3
      noop | 5 6 | DeleteRange | key:'t/c' | 3
      list | 5 9 | Range | ALL | 3 kvs{A3} kvs{B3} count:2
      grant | 5 6 | LeaseGrant | ID:7 TTL:5 | 3 ID:7 TTL:5
      attach | 7 8 | Put | key:'t/c' value:'4' lease:7 | 4
      lost | 7 8 | Put | key:'t/d' value:'5' lease:7 | UNAVAILABLE: etcdserver: no leader
      dropped | 7 8 | Put | key:'t/d' value:'never' | DEADLINE_EXCEEDED
      renew | 9 10 | LeaseKeepAlive | ID:7 | 4 ID:7 TTL:5
      past | 9 10 | Range | key:'t/a' revision:2 | 5 kvs{A2} count:1
      future | 9 10 | Range | key:'t/a' revision:6 | OUT_OF_RANGE: required revision is a future revision
      w#0 | 1 11 | Watch | ALL start_revision:2 prev_kv:true | 1 created:true
      w#1 | 1 11 | Watch | ALL start_revision:2 prev_kv:true | 2 events{kv{A2}}
      w#2 | 1 11 | Watch | ALL start_revision:2 prev_kv:true | 3 events{kv{A3} prev_kv{A2}} events{kv{B3}}
      w#3 | 1 11 | Watch | ALL start_revision:2 prev_kv:true | 5 events{kv{C4}} events{kv{D5}}
      w#4 | 1 11 | Watch | ALL start_revision:2 prev_kv:true | 5 watch_id:-1
      reference#0 | 1 11 | Watch | ALL start_revision:1 | 1 created:true
      reference#1 | 1 11 | Watch | ALL start_revision:1 | 5 events{kv{A2}} events{kv{A3}} events{kv{B3}} events{kv{C4}} events{kv{D5}}
      reference#2 | 1 15 | Watch | ALL start_revision:1 | 6 GONE(c,6) GONE(d,6)
      expired | 15 16 | Put | key:'t/c' value:'late' lease:7 | NOT_FOUND: requested lease not found
      narrow | 17 18 | DeleteRange | key:'t/a' | DEADLINE_EXCEEDED
      wide | 18 19 | DeleteRange | key:'t/a' range_end:'t/c' | DEADLINE_EXCEEDED
      both | 18 19 | Txn | success{request_delete_range{key:'t/a'}} | DEADLINE_EXCEEDED
      reference#3 | 1 20 | Watch | ALL start_revision:1 | 8 GONE(a,7) GONE(b,8)
      compact | 21 22 | Compaction | revision:4 | 8
      old | 23 24 | Range | key:'t/a' revision:3 | OUT_OF_RANGE: required revision has been compacted
      late#0 | 23 24 | Watch | ALL start_revision:3 | 2 created:true
      late#1 | 23 24 | Watch | ALL start_revision:3 | 8 canceled:true compact_revision:4
      ahead#0 | 23 24 | Watch | key:'t/z' start_revision:10 | 8 created:true
      grant2 | 23 24 | LeaseGrant | ID:8 TTL:60 | 8 ID:8 TTL:60
      attach2 | 25 26 | Put | key:'t/e' value:'6' lease:8 | 9
      revoke | 27 28 | LeaseRevoke | ID:8 | 10
      reference#4 | 1 29 | Watch | ALL start_revision:1 | 10 events{kv{E9}} GONE(e,10)
      ahead#1 | 23 29 | Watch | key:'t/z' start_revision:10 | 10
      gone | 29 30 | LeaseKeepAlive | ID:8 | 10 ID:8
      final | 31 32 | Range | ALL | 10
      local | 33 34 | Range | key:'t/z' serializable:true | 10
      """;

  @TempDir Path directory;

  private static String kv(
      String key, String value, int created, int modified, int version, int lease) {
    return "key:'t/%s' value:'%s' create_revision:%d mod_revision:%d version:%d lease:%d"
        .formatted(key, value, created, modified, version, lease);
  }

  @Test
  void theCorrectHistoryPasses() throws Exception {
    Findings findings = check(CORRECT);

    assertThat(findings.problems()).isEmpty();
    assertThat(findings.checked())
        .containsEntry("revisions", 9L)
        .containsEntry("lease ends", 2L)
        .containsEntry("writes with unknown outcome that were applied", 3L);
  }

  @Test
  void aTimeoutCountsAsALostAnswerOnlyIfItsNodeHadServedTheRevision() throws Exception {
    String lost = "applied writes whose answer was lost";
    String timedOut = plant(CORRECT, "lost", "no leader", "request timed out");

    assertThat(check(timedOut).checked()).containsEntry(lost, 0L);
    assertThat(check(plant(CORRECT, "lost", "7 8", "7 12")).checked()).containsEntry(lost, 0L);
    assertThat(check(plant(timedOut, "lost", "7 8", "7 12")).checked()).containsEntry(lost, 1L);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '"',
      textBlock =
          """
          list names a newer revision; list; | 3; | 4; response to a RangeRequest
          list lacks a key; list; kvs{B3}; ""; response to a RangeRequest
          final state has a deleted key; final; | 10; | 10 kvs{B3} count:1; response to a RangeRequest
          read of the past shows the present; past; A2; A3; response to a RangeRequest
          empty delete names a revision with the key; noop; | 3; | 4; response to a DeleteRangeRequest
          guard is evaluated wrongly; guard; value:'1'; value:'2'; response to a TxnRequest
          inner header is too new; txn; revision:2; revision:3; response to a TxnRequest
          transaction lacks prev_kv; txn; prev_kv{A2}; ""; response to a TxnRequest
          stale read; final; | 10; | 8; ordered before an earlier response
          empty delete has a stale header; noop; | 3; | 2; ordered before an earlier response
          grant has a stale header; grant2; | 8; | 7; ordered before an earlier response
          write is seen before it is sent; put; 1 2; 5 6; ordered before an earlier response
          header beyond the history; final; | 10; | 11; revision that the history lacks
          acknowledged write is lost; attach; value:'4'; value:'other'; write is not in the history
          two writes share a revision; dropped; DEADLINE_EXCEEDED; 5 NEXT dropped2 | 7 8 | Put | key:'t/d' value:'5' lease:7 | 5; same revision
          nobody wrote a value; lost; value:'5'; value:'other'; no request or lease explains
          refused write is applied; lost; UNAVAILABLE: etcdserver: no leader; NOT_FOUND: requested lease not found; no request or lease explains
          unknown write is seen before it is sent; lost; 7 8; 12 13; no request or lease explains
          reference has a wrong version; reference#4; E9; key:'t/e' value:'6' create_revision:9 mod_revision:9 version:2 lease:8; write is not in the history
          reference skips a revision; reference#3; GONE(a,7); ""; skips or repeats
          watch skips a revision; w#3; events{kv{C4}}; ""; events differ
          watch repeats a revision; w#4; watch_id:-1; events{kv{D5}}; events differ
          watch is out of order; w#3; events{kv{C4}} events{kv{D5}}; events{kv{D5}} events{kv{C4}}; events differ
          watch splits a revision; w#2; events{kv{B3}}; NEXT w#2b | 1 11 | Watch | ALL start_revision:2 prev_kv:true | 3 events{kv{B3}}; events differ
          watch gets another key; ahead#1; | 10; | 10 GONE(e,10); events differ
          event lacks prev_kv; w#2; prev_kv{A2}; ""; lacks prev_kv
          event has a wrong prev_kv; w#2; prev_kv{A2}; prev_kv{B3}; wrong prev_kv
          event is newer than its header; w#3; | 5; | 4; newer than its header
          progress overtakes events; w#3; events{kv{C4}} events{kv{D5}}; ""; progress skips events
          progress goes back; w#4; | 5; | 3; progress is below
          progress is below a future start; ahead#1; | 10; | 8; progress is below
          watch is never created; w#0; created:true; ""; created exactly once
          watch is cancelled too far; late#1; compact_revision:4; compact_revision:6; cancelled without a compaction
          retained revision is called compacted; old; revision:3; revision:4; called compacted without
          compacted revision is read; old; OUT_OF_RANGE: required revision has been compacted; 8 kvs{A3} count:1; compacted revision is read
          future revision is read; past; revision:2; revision:6; future revision is read
          existing revision is called future; future; revision:6; revision:4; called future
          future revision is compacted; compact; revision:4; revision:9; future revision is compacted
          first compaction is refused; compact; | 8; | OUT_OF_RANGE: required revision has been compacted; called compacted without
          valid request is refused; dropped; DEADLINE_EXCEEDED; INVALID_ARGUMENT: no; valid request is refused
          grant has a shorter TTL; grant2; | 8 ID:8 TTL:60; | 8 ID:8 TTL:6; grant differs
          keys expire before the renewed TTL; reference#2; 1 15; 1 13; no request or lease explains
          expiry leaves a key; reference#2; GONE(d,6); ""; no request or lease explains
          lease is not found too early; expired; 15 16; 12 13; lease ends early
          revoked lease is renewed; gone; | 10 ID:8; | 10 ID:8 TTL:60; used after its end
          revocation leaves a key; revoke; | 10; | 9; outlives its revoked lease
          """)
  void aPlantedErrorIsReported(String error, String line, String from, String to, String problem)
      throws Exception {
    assertThat(check(plant(CORRECT, line, from, to)).problems())
        .anyMatch(found -> found.split(", first: ")[0].contains(problem));
  }

  @Test
  void unknownDeletesAreReassignedButEachExplainsOnlyOneRevision() throws Exception {
    String history =
        plant(
            plant(CORRECT, "both", "'t/a'", "'t/z'"),
            "wide",
            "key:'t/a' range_end:'t/c'",
            "key:'t/b'");
    // The following delete could have created either of two revisions. The checker tries revision 7
    // first.
    String either =
        "compare{key:'t/a' result:GREATER version:0} success{request_delete_range{key:'t/a'}} failure{request_delete_range{key:'t/b'}}";
    history = plant(history, "wide", "DeleteRange | key:'t/b'", "Txn | " + either);

    assertThat(check(history).problems()).isEmpty();
    assertThat(check(plant(history, "narrow", "'t/a'", "'t/z'")).problems())
        .singleElement()
        .asString()
        .startsWith("no request or lease explains");
  }

  @Test
  void readsThatGoBackOrFailBesideACompactionAreProblems() throws Exception {
    String history = plant(CORRECT, "local", "| 10", "| 9");
    history = plant(history, "w#2", "prev_kv{A2}", "");
    history = plant(history, "old", "23 24 | Range | key:'t/a' revision:3", "21 24 | Range | ALL");

    Findings findings = check(history, "x".repeat((1 << 20) + 1));

    assertThat(String.join("\n", findings.problems()))
        .contains("a serializable read is older", "lacks prev_kv", "is called compacted");
    assertThat(directory.resolve("history").toFile().length()).isLessThan(10_000);
  }

  @Test
  void onlyACompactionOfTheCurrentRevisionMayDiscardThatRevision() throws Exception {
    String history =
        CORRECT
            + """
            latest | 35 36 | Compaction | revision:%1$d | 10
            same | 37 38 | Range | key:'t/a' revision:%1$d | OUT_OF_RANGE: required revision has been compacted
            next | 39 40 | Compaction | revision:%2$d | OUT_OF_RANGE: required revision has been compacted
            """;

    assertThat(check(history.formatted(10, 11)).problems()).isEmpty();
    assertThat(check(history.formatted(9, 10)).problems())
        .singleElement()
        .asString()
        .contains("called compacted without a compaction (2 times)");
  }

  @Test
  void largeValuesAreComparedByTheirDigests() throws Exception {
    String large = "x".repeat(2_000);

    assertThat(check(CORRECT, large + "a").problems()).isEmpty();
    assertThat(check(plant(CORRECT, "put", "'1'", "'" + large + "b'"), large + "a").problems())
        .anyMatch(found -> found.startsWith("an acknowledged write is not in the history"));
  }

  @Test
  void aLeaseMayOutliveItsTtlByThreeSeconds() throws Exception {
    assertThat(check(expiryAfterPuts(5, 1)).problems()).isEmpty();
    assertThat(check(expiryAfterPuts(6, 1)).problems())
        .singleElement()
        .asString()
        .contains("a lease ends late", "lease 7 outlived its TTL by 4000 ms");
  }

  @Test
  void timeWithoutAcknowledgedWritesDoesNotMakeALeaseLate() throws Exception {
    assertThat(check(expiryAfterPuts(10, 2)).problems()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "3 4 | LeaseKeepAlive | ID:7 | 2 ID:7 TTL:2",
        "1 2 | LeaseKeepAlive | ID:7 | UNAVAILABLE"
      })
  void aRenewalPostponesTheExpiryEvenIfItsOutcomeIsUnknown(String renewal) throws Exception {
    assertThat(check(expiryAfterPuts(6, 1) + "renew | " + renewal).problems()).isEmpty();
  }

  /**
   * Returns a history in which a lease with a TTL of two seconds is granted at second 1. Its key is
   * deleted after a series of puts of another key.
   *
   * @param seconds the time between two puts
   */
  private static String expiryAfterPuts(int puts, int seconds) {
    StringBuilder history =
        new StringBuilder(
            """
            grant | 0 1 | LeaseGrant | ID:7 TTL:2 | 1 ID:7 TTL:2
            attach | 1 1 | Put | key:'t/c' value:'4' lease:7 | 2
            """);
    StringBuilder events = new StringBuilder("events{kv{" + kv("c", "4", 2, 2, 1, 7) + "}}");
    for (int put = 1; put <= puts; put++) {
      int time = 1 + put * seconds;
      history.append(
          "put | %d %d | Put | key:'t/a' value:'x' | %d\n".formatted(time, time, put + 2));
      events.append(" events{kv{" + kv("a", "x", 3, put + 2, put, 0) + "}}");
    }
    String watch = " | 0 99 | Watch | ALL start_revision:1 | ";
    return history
        + ("reference#0" + watch + "1 created:true\n")
        + ("reference#1" + watch + "%d %s GONE(c,%d)\n".formatted(puts + 3, events, puts + 3));
  }

  private static String plant(String history, String name, String from, String to) {
    String line =
        history.lines().filter(each -> each.startsWith(name + " |")).findFirst().orElseThrow();
    assertThat(line).contains(from);
    return history.replace(line, line.replace(from, to).replace(" NEXT ", "\n"));
  }

  private Findings check(String history) throws Exception {
    return check(history, "1");
  }

  /**
   * @param first the value of the first put
   */
  private Findings check(String history, String first) throws Exception {
    String expanded =
        history
            .replace("A2", A2)
            .replace("A3", A3)
            .replace("B3", B3)
            .replace("C4", C4)
            .replace("D5", D5)
            .replace("E9", E9)
            .replace("ALL", "key:'t/' range_end:'t0'")
            .replaceAll(
                "GONE\\((.),(\\d+)\\)", "events{type:DELETE kv{key:'t/$1' mod_revision:$2}}")
            .replace("value:'1'", "value:'" + first + "'");
    Path file = directory.resolve("history");
    try (ObservationLog log = new ObservationLog(file)) {
      for (String line : expanded.lines().toList()) {
        log.append(parse(line.split(" \\| ")));
      }
    }
    return EtcdChecker.check(file);
  }

  private static Observation parse(String[] parts) throws Exception {
    long[] times =
        Stream.of(parts[1].split(" "))
            .mapToLong(seconds -> Long.parseLong(seconds) * 1_000_000_000)
            .toArray();
    String call = parts[2];
    boolean failed = !Character.isDigit(parts[4].charAt(0));
    return new Observation(
        parts[0].split("#")[0],
        "n1",
        times[0],
        times[1],
        message(call.equals("Watch") ? "WatchCreateRequest" : call + "Request", parts[3]),
        failed
            ? Empty.getDefaultInstance()
            : message(call + "Response", parts[4].replaceFirst("\\d+", "header{revision:$0}")),
        failed ? parts[4] : "");
  }

  private static Message message(String type, String text) throws Exception {
    return TextFormat.parse(
        text, Class.forName("io.etcd.jetcd.api." + type).asSubclass(Message.class));
  }
}
