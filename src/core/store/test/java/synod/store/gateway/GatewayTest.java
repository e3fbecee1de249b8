package synod.store.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import synod.model.Reason;
import synod.model.internal.Command;
import synod.model.internal.CommandKind;
import synod.model.internal.KvLimits;
import synod.model.internal.Query;
import synod.model.internal.Result;
import synod.model.internal.SessionId;
import synod.model.internal.Transaction;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.model.request.Request;
import synod.paxos.Ballot;
import synod.paxos.Configuration;
import synod.paxos.Message;
import synod.paxos.PaxosSettings;
import synod.paxos.Quorums;
import synod.paxos.Role;
import synod.store.log.AppliedCommand;
import synod.store.log.BatchCodec;
import synod.store.log.SessionCommand;

class GatewayTest {
  private static final long LIFE = 77;
  private static final Ballot LEADER = new Ballot(3, "leader", 1);
  private static final Ballot NEXT_LEADER = new Ballot(4, "next", 1);
  private static final List<String> NODES = List.of("here", "leader", "next");
  private static final Configuration MEMBERS =
      Configuration.first(Quorums.majority(NODES), NODES, NODES);
  private static final SessionId OWN = new SessionId(1, 0);
  private static final SessionId CLIENTS = new SessionId(9, 2);
  private static final long SLOT = 17;
  private static final Result DONE = new Result.Applied(5, 1, null);

  static final PaxosSettings SETTINGS =
      new PaxosSettings(
          Duration.ofMillis(20),
          Duration.ofMillis(100),
          Duration.ofMillis(200),
          Duration.ofMillis(10),
          2,
          1_000_000,
          1_000);

  private final Recorder output = new Recorder();
  private final RecordedGateway gateway =
      new RecordedGateway(new Gateway("here", LIFE, 2_000, SETTINGS), output::record);
  private long now = millis(5_000);
  private long lastHandle;

  @Test
  void aReadAsksTheLeaderToSendEachSlotAtOnce() {
    serving();
    assertThat(output.interests).isEmpty();

    read(1_000);
    now += PaxosSettings.INTEREST_INTERVAL.toNanos();
    progressed(11);
    staleRead(1_000);

    Sent interest = new Sent(LEADER.proposer(), new Message.Progress(12, 11));
    assertThat(output.interests).containsExactly(interest, interest);
  }

  // Responses

  @Test
  void aWriteIsAnsweredOnceFromWhatTheOwnLearnerApplied() {
    serving();
    long handle = put("v", 1_000);
    gateway.flush(now);
    SessionCommand sent = output.commands().get(0);

    applied(sent.tag(), DONE);
    applied(sent.tag(), DONE);
    later(millis(10_000));

    assertThat(output.outcomes(handle)).containsExactly(new Outcome.Written(DONE, SLOT));
    assertThat(gateway.inFlight()).isZero();
  }

  @Test
  void aWriteWhoseResultWasLeftOutIsAnsweredAtOnceAndNotRepeated() {
    serving();
    long handle = put("v", 50_000);
    gateway.flush(now);

    applied(output.commands().get(0).tag(), null);

    assertThat(output.outcomes(handle)).singleElement().isInstanceOf(Outcome.Unknown.class);
    output.clear();
    later(millis(1_000));
    assertThat(output.commands()).isEmpty();
  }

  @Test
  void resultsForOthersAreNotTakenForOnesOwn() {
    serving();
    long handle = put("v", 1_000);
    gateway.flush(now);
    long tag = output.commands().get(0).tag();

    gateway.applied(List.of(new AppliedCommand("there", LIFE, tag, SLOT, DONE)), now);
    gateway.applied(List.of(new AppliedCommand("here", LIFE - 1, tag, SLOT, DONE)), now);

    assertThat(output.outcomes(handle)).isEmpty();
  }

  @Test
  void aWriteThatWasNeverSentIsRefusedAtItsDeadline() {
    long handle = put("v", 50);
    gateway.flush(now);
    later(millis(50) - 1);
    assertThat(output.outcomes(handle)).isEmpty();
    later(1);

    assertThat(output.refusal(handle)).isEqualTo(Reason.UNAVAILABLE);
    leaderKnown(LEADER);
    assertThat(output.commands()).isEmpty();
  }

  @Test
  void aWriteThatWasSentIsUnknownAtItsDeadlineWhateverComesLater() {
    serving();
    long handle = put("v", 50);
    gateway.flush(now);
    long tag = output.commands().get(0).tag();
    later(millis(50));
    applied(tag, DONE);

    assertThat(output.outcomes(handle)).hasSize(1).hasOnlyElementsOfType(Outcome.Unknown.class);
  }

  @Test
  void aWriteThatTheLeaderCanNotUseIsAnsweredAtOnceAndNotRepeated() {
    serving();
    long handle = put("v", 50_000);
    gateway.flush(now);
    Message.Submit submit = (Message.Submit) output.submits().get(0).message();

    gateway.receive("leader", new Message.Unusable(LIFE - 1, submit.id(), "not for us"), now);
    assertThat(output.outcomes(handle)).isEmpty();
    gateway.receive("leader", new Message.Unusable(LIFE, submit.id(), "no such command"), now);
    assertThat(output.outcomes(handle))
        .containsExactly(
            new Outcome.Unknown("the leader could not use the write: no such command"));
    output.clear();
    later(millis(1_000));
    assertThat(output.commands()).isEmpty();
  }

  @Test
  void theGatewaysOwnCommandIsRepeatedEverLessOftenIfTheLeaderCanNotUseIt() {
    leaderKnown(LEADER);
    put("v", 50_000);
    gateway.flush(now);
    for (int i = 0; i < 100; i++) {
      Message.Submit submit = (Message.Submit) output.submits().get(0).message();
      gateway.receive("leader", new Message.Unusable(LIFE, submit.id(), "no such command"), now);
      gateway.flush(now);
    }

    assertThat(output.submits()).hasSize(1);
    later(millis(1_000));
    assertThat(output.submits()).hasSize(2);
  }

  @Test
  void anExpiredWriteIsNotSentAgain() {
    serving();
    put("v", 50);
    gateway.flush(now);
    later(millis(50));
    output.clear();
    later(millis(1_000));

    assertThat(output.commands()).isEmpty();
  }

  @Test
  void aWriteWithoutTheGatewaysSessionWaitsForItAndIsRefusedWithoutIt() {
    leaderKnown(LEADER);
    long handle = put("v", 50);
    gateway.flush(now);

    assertThat(output.commands())
        .extracting(SessionCommand::command)
        .hasOnlyElementsOfType(Command.OpenSession.class)
        .hasSize(1);
    later(millis(50));
    assertThat(output.refusal(handle)).isEqualTo(Reason.UNAVAILABLE);
  }

  @Test
  void everyKindOfRequestIsAnsweredByItsDeadline() {
    serving();
    List<Long> handles =
        List.of(
            put("v", 60),
            request(write(new Command.OpenSession(5_000)), null, 60),
            request(write(putOf("w")), new Request.Stamp(CLIENTS, 1, 0), 60),
            read(60),
            staleRead(60));
    gateway.flush(now);
    read(60);
    later(millis(60));

    handles.forEach(handle -> assertThat(output.outcomes(handle)).hasSize(1));
    assertThat(gateway.inFlight()).isZero();
  }

  @Test
  void theNextWakeUpIsNeverAfterADeadline() {
    serving();
    put("v", 3);
    assertThat(gateway.wakeUpAt()).isLessThanOrEqualTo(now + millis(3));
    staleRead(2);
    assertThat(gateway.wakeUpAt()).isLessThanOrEqualTo(now + millis(2));
  }

  // Bad requests

  @Test
  void aClientCannotUseTheGatewaysOwnSession() {
    serving();
    long far = Long.MAX_VALUE - 1;
    long handle =
        request(write(new Command.KeepAlive()), new Request.Stamp(OWN, far, far - 1), 100);
    assertThat(output.refusal(handle)).isEqualTo(Reason.INVALID);
  }

  static Stream<Request> badRequests() {
    return Stream.of(
        new Request(0, write(putOf("v")), null, 0),
        new Request(0, write(put(new byte[0], bytes("v"))), null, 100),
        new Request(0, write(putOf("v")), new Request.Stamp(CLIENTS, 0, 0), 100),
        new Request(0, write(putOf("v")), new Request.Stamp(CLIENTS, 5, 5), 100),
        new Request(
            0, write(putOf("v")), new Request.Stamp(CLIENTS, KvLimits.SESSION_WINDOW + 1, 0), 100),
        new Request(
            0, write(new Command.OpenSession(5_000)), new Request.Stamp(CLIENTS, 1, 0), 100),
        new Request(0, write(new Command.OpenSession(0)), null, 100),
        new Request(0, write(new Command.CloseSession()), null, 100),
        new Request(0, write(new Command.KeepAlive()), null, 100),
        new Request(
            0,
            write(new Command.KeepAlive()),
            new Request.Stamp(CLIENTS, Long.MAX_VALUE, Long.MAX_VALUE - 1),
            100),
        new Request(0, new Operation.LinearizableRead(new Query.Get(new byte[0])), null, 100));
  }

  @ParameterizedTest
  @MethodSource("badRequests")
  void aBadRequestIsRefusedAtOnceAndGoesNowhere(Request request) {
    serving();
    gateway.request(output.caller(++lastHandle), request, now);
    gateway.flush(now);

    assertThat(output.refusal(lastHandle)).isEqualTo(Reason.INVALID);
    assertThat(output.sent).isEmpty();
    assertThat(output.localReads).isEmpty();
    assertThat(gateway.inFlight()).isZero();
  }

  @Test
  void aRenewalIsAdmittedByAFullGatewayAndOvertakesItsQueue() {
    serving();
    for (int i = 1; i <= 1_000; i++) {
      put("v", 1_000);
      request(write(putOf("v")), new Request.Stamp(CLIENTS, i, i - 1), 1_000);
    }
    Command renewal = new Command.RenewLeases(List.of(7L));
    long handle = request(write(renewal), null, 1_000);
    gateway.flush(now);

    assertThat(output.outcomes(handle)).isEmpty();
    assertThat(output.commands().get(0).command()).isEqualTo(renewal);
  }

  @Test
  void noMoreRequestsAreTakenThanTheGatewayHasRoomFor() {
    serving();
    List<Long> handles = new ArrayList<>();
    for (int i = 0; i < 2_000; i++) {
      handles.add(put("v", 1_000));
    }
    long refused = put("v", 1_000);
    assertThat(output.refusal(refused)).isEqualTo(Reason.OVERLOADED);

    gateway.flush(now);
    applied(output.commands().get(0).tag(), DONE);
    assertThat(output.outcomes(handles.get(0))).hasSize(1);
    long taken = put("v", 1_000);
    assertThat(output.outcomes(taken)).isEmpty();
  }

  @Test
  void aCommandIsRefusedUntilTheClusterHasItsFeatureLevel() {
    serving();
    gateway.featureLevel(CommandKind.PUT.featureLevel() - 1);
    long refused = put("v", 1_000);
    gateway.featureLevel(CommandKind.PUT.featureLevel());
    long taken = put("v", 1_000);

    assertThat(output.refusal(refused)).isEqualTo(Reason.INVALID);
    assertThat(output.outcomes(taken)).isEmpty();
  }

  @Test
  void putsAreRefusedWhileANodeIsOverItsQuota() {
    serving();
    gateway.outOfSpace(Optional.of("the disk quota of n2 is used up"));
    long refused = put("v", 1_000);
    long delete =
        request(write(new Command.Delete(bytes("k"), Command.Condition.NONE, false)), null, 1_000);
    long read = read(1_000);
    gateway.outOfSpace(Optional.empty());
    long taken = put("v", 1_000);

    assertThat(output.refusal(refused)).isEqualTo(Reason.QUOTA_EXCEEDED);
    assertThat(output.outcomes(delete)).isEmpty();
    assertThat(output.outcomes(read)).isEmpty();
    assertThat(output.outcomes(taken)).isEmpty();
    gateway.flush(now);
    assertThat(output.commands()).hasSize(2);
  }

  @Test
  void whileNoQuorumHasSpaceOnlyRenewalsWaitAndTheyAreResentWhenItReturns() {
    serving();
    Operation delete = write(new Command.Delete(bytes("k"), Command.Condition.NONE, false));
    Command renewal = new Command.RenewLeases(List.of(7L));
    long queued = request(delete, null, 1_000);

    gateway.receive("leader", new Message.QuorumSpace(LEADER, false), now);
    long late = request(delete, null, 1_000);
    request(write(renewal), null, 1_000);
    long read = read(1_000);
    gateway.flush(now);

    assertThat(output.refusal(queued)).isEqualTo(Reason.QUOTA_EXCEEDED);
    assertThat(output.refusal(late)).isEqualTo(Reason.QUOTA_EXCEEDED);
    assertThat(output.outcomes(read)).isEmpty();

    gateway.receive("leader", new Message.QuorumSpace(LEADER, true), now);

    assertThat(output.commands()).map(SessionCommand::command).containsExactly(renewal, renewal);
    assertThat(output.outcomes(request(delete, null, 1_000))).isEmpty();
  }

  @Test
  void aRenewalWaitsOnlyBrieflyForSpace() {
    serving();
    gateway.receive("leader", new Message.QuorumSpace(LEADER, false), now);
    long renewal = request(write(new Command.RenewLeases(List.of(7L))), null, 60_000);
    gateway.flush(now);

    later(millis(2_000));

    assertThat(output.outcomes(renewal)).singleElement().isInstanceOf(Outcome.Unknown.class);
  }

  @Test
  void aShortageOfSpaceEndsWhenItIsNoLongerReported() {
    serving();
    gateway.receive("leader", new Message.QuorumSpace(LEADER, false), now);
    gateway.receive("here", new Message.LearnerPaused(), now);

    later(SETTINGS.electionTimeoutMin().toNanos());

    assertThat(output.outcomes(put("v", 1_000))).isEmpty();
  }

  @Test
  void besideAPausedLearnerOnlyStaleReadsAreTaken() {
    serving();

    gateway.receive("here", new Message.LearnerPaused(), now);

    assertThat(output.refusal(put("v", 1_000))).isEqualTo(Reason.UNAVAILABLE);
    assertThat(output.refusal(read(1_000))).isEqualTo(Reason.UNAVAILABLE);
    assertThat(output.outcomes(staleRead(1_000))).isEmpty();
  }

  @Test
  void aCleanupIsSentAlthoughThePausedLearnerReleasesNoBatch() {
    serving();
    for (int i = 0; i <= BatchPacer.MAX_IN_FLIGHT; i++) {
      put("stuck", 50_000);
      now += millis(5);
      gateway.flush(now);
    }
    assertThat(output.submits()).hasSize(BatchPacer.MAX_IN_FLIGHT);
    output.clear();
    gateway.receive("here", new Message.LearnerPaused(), now);

    Command cleanup = putOf("cleanup");
    gateway.cleanUp(output.caller(++lastHandle), new Request(0, write(cleanup), null, 1_000), now);
    gateway.receive("here", new Message.LearnerPaused(), now);

    assertThat(gateway.wantsFlush(now)).isTrue();
    gateway.flush(now);
    assertThat(output.commands()).hasSize(1);
    assertThat(output.outcomes(lastHandle)).isEmpty();
  }

  @Test
  void aCleanupThatWasNeverSentIsRefusedAtItsDeadline() {
    gateway.cleanUp(output.caller(1), new Request(0, write(putOf("v")), null, 50), now);

    later(millis(50));

    assertThat(output.refusal(1)).isEqualTo(Reason.UNAVAILABLE);
    leaderKnown(LEADER);
    assertThat(output.commands()).isEmpty();
  }

  // Retries

  @Test
  void aRepeatCarriesTheSameNumberAndTheSameBytesToWhoeverLeads() {
    serving();
    put("v", 5_000);
    gateway.flush(now);
    later(millis(40));
    leaderKnown(NEXT_LEADER);

    List<Sent> submits = output.submits();
    assertThat(submits).extracting(Sent::to).containsExactly("leader", "leader", "next");
    assertThat(submits).extracting(Sent::message).containsOnly(submits.get(0).message());
  }

  @Test
  void aLowerLeaderIsNotFollowed() {
    leaderKnown(NEXT_LEADER);
    leaderKnown(LEADER);
    gateway.receive("x", new Message.NotLeader(LIFE, 1, LEADER), now);
    gateway.receive("x", new Message.NotLeader(LIFE, 1, Ballot.NONE), now);
    put("v", 1_000);
    gateway.flush(now);

    assertThat(output.submits()).extracting(Sent::to).containsOnly("next");
  }

  @Test
  void aRefusalThatNamesTheLeaderSendsEverythingThere() {
    serving();
    put("v", 5_000);
    long read = read(5_000);
    gateway.flush(now);
    later(millis(30)); // The read now needs the leader too.
    output.clear();

    gateway.receive("leader", new Message.NotLeader(LIFE, 1, NEXT_LEADER), now);

    assertThat(output.sent).extracting(Sent::to).containsExactly("next", "next");
    assertThat(output.outcomes(read)).isEmpty();
  }

  @Test
  void repeatsComeAtGrowingIntervals() {
    serving();
    put("v", 100_000);
    gateway.flush(now);
    output.clear();
    List<Long> gaps = new ArrayList<>();
    long last = now;
    for (int i = 0; i < 5; i++) {
      now = gateway.wakeUpAt();
      gateway.tick(now);
      gaps.add((now - last) / millis(1));
      last = now;
    }

    assertThat(gaps).containsExactly(40L, 80L, 100L, 100L, 100L);
    assertThat(output.submits()).hasSize(5);
  }

  @Test
  void afterALearnersRestartResultsAreAskedForThroughTheLog() {
    serving();
    long handle = put("v", 5_000);
    gateway.flush(now);
    Sent first = output.submits().get(0);
    output.clear();

    gateway.learnerRestarted();

    assertThat(output.submits()).containsExactly(first);
    applied(output.commands().get(0).tag(), DONE);
    assertThat(output.outcomes(handle)).containsExactly(new Outcome.Written(DONE, SLOT));
  }

  @Test
  void aLearnerIsAskedOnceHoweverLongItTakes() {
    serving();
    long stale = staleRead(60_000);
    long linearizable = read(60_000);
    gateway.flush(now);
    readIndex(output.lastReadIndexRequest().id(), 12);
    for (int i = 0; i < 50; i++) {
      later(millis(1_000));
    }

    assertThat(output.localReads).hasSize(2);
    assertThat(output.outcomes(stale)).isEmpty();
    assertThat(output.outcomes(linearizable)).isEmpty();
  }

  @Test
  void afterASnapshotWasInstalledOnlyMissedResultsAreRequestedAgain() {
    serving();
    put("v", 5_000);
    staleRead(5_000);
    gateway.flush(now);

    gateway.resultsLost();

    assertThat(output.submits()).hasSize(2);
    assertThat(output.localReads).hasSize(1);
  }

  @Test
  void afterALearnersRestartItIsAskedItsReadsAgain() {
    serving();
    staleRead(5_000);
    Gateway.LocalRead asked = output.localReads.get(0);

    gateway.learnerRestarted();

    assertThat(output.localReads).containsExactly(asked, asked);
  }

  // Sessions

  @Test
  void aClientsOwnStampIsCarriedAsItIs() {
    serving();
    request(write(putOf("v")), new Request.Stamp(CLIENTS, 8, 5), 1_000);
    gateway.flush(now);

    SessionCommand sent = output.commands().get(0);
    assertThat(sent.session()).isEqualTo(CLIENTS);
    assertThat(sent.sequence()).isEqualTo(8);
    assertThat(sent.acknowledged()).isEqualTo(5);
  }

  @Test
  void writesWithoutASessionGetTheGatewaysWithARisingSequence() {
    serving();
    put("a", 1_000);
    put("b", 1_000);
    gateway.flush(now);
    put("c", 1_000);
    gateway.flush(now);

    assertThat(output.commands()).extracting(SessionCommand::session).containsOnly(OWN);
    assertThat(output.commands()).extracting(SessionCommand::sequence).containsExactly(1L, 2L, 3L);
  }

  @Test
  void onlyAnsweredCommandsAreAcknowledged() {
    serving();
    put("a", 1_000);
    put("b", 1_000);
    gateway.flush(now);
    List<SessionCommand> first = output.commands();
    applied(first.get(1).tag(), DONE);
    put("c", 1_000);
    gateway.flush(now);
    assertThat(output.lastCommand().acknowledged()).isZero();

    applied(first.get(0).tag(), DONE);
    put("d", 1_000);
    gateway.flush(now);
    assertThat(output.lastCommand().acknowledged()).isEqualTo(2);
  }

  @Test
  void theGatewaysWritesStayWithinTheSessionsWindow() {
    serving();
    for (int i = 0; i < KvLimits.SESSION_WINDOW + 10; i++) {
      put("v", 10_000);
    }
    gateway.flush(now);
    assertThat(output.commands()).hasSize(KvLimits.SESSION_WINDOW);
    assertThat(output.commands())
        .allMatch(sent -> KvLimits.checkSequence(sent.sequence(), sent.acknowledged()).isEmpty());

    SessionCommand first = output.commands().get(0);
    output.clear();
    applied(first.tag(), DONE);
    gateway.flush(now);
    assertThat(output.commands()).hasSize(1);
    assertThat(output.lastCommand().sequence()).isEqualTo(KvLimits.SESSION_WINDOW + 1);
    assertThat(output.lastCommand().acknowledged()).isEqualTo(1);
  }

  @Test
  void anExpiredSessionLeavesTheOutcomeUnknownAndTheNextWriteGetsANewOne() {
    serving();
    long handle = put("v", 1_000);
    gateway.flush(now);
    applied(output.lastCommand().tag(), new Result.SessionExpired());
    assertThat(output.outcomes(handle)).hasSize(1).hasOnlyElementsOfType(Outcome.Unknown.class);

    long next = put("w", 1_000);
    gateway.flush(now);
    assertThat(output.lastCommand().command()).isInstanceOf(Command.OpenSession.class);
    SessionId second = new SessionId(50, 0);
    applied(output.lastCommand().tag(), new Result.SessionOpened(second, 1));
    gateway.flush(now);
    assertThat(output.lastCommand().session()).isEqualTo(second);
    assertThat(output.lastCommand().sequence()).isEqualTo(1);
    applied(output.lastCommand().tag(), DONE);
    assertThat(output.outcomes(next)).containsExactly(new Outcome.Written(DONE, SLOT));
  }

  @Test
  void aClientsExpiredSessionIsReportedAsExpiredAndDoesNotTouchTheGateways() {
    serving();
    long handle = request(write(putOf("v")), new Request.Stamp(CLIENTS, 1, 0), 1_000);
    gateway.flush(now);
    applied(output.lastCommand().tag(), new Result.SessionExpired());

    assertThat(output.outcomes(handle))
        .containsExactly(new Outcome.Written(new Result.SessionExpired(), SLOT));
    put("w", 1_000);
    gateway.flush(now);
    assertThat(output.lastCommand().session()).isEqualTo(OWN);
  }

  @Test
  void whileTheStoreHoldsNoMoreSessionsWritesWithoutOneAreRefused() {
    leaderKnown(LEADER);
    long handle = put("v", 1_000);
    gateway.flush(now);
    applied(output.lastCommand().tag(), new Result.TooManySessions());

    assertThat(output.refusal(handle)).isEqualTo(Reason.OVERLOADED);
    put("w", 1_000);
    gateway.flush(now);
    assertThat(output.lastCommand().command()).isInstanceOf(Command.OpenSession.class);
  }

  @Test
  void anIdleSessionIsKeptAlive() {
    serving();
    long until = now + millis(WriteBatcher.SESSION_TTL_MILLIS);
    int kept = 0;
    while (now < until) {
      now = gateway.wakeUpAt();
      gateway.tick(now);
      for (SessionCommand sent : output.commands()) {
        if (sent.command() instanceof Command.KeepAlive) {
          kept++;
          assertThat(sent.session()).isEqualTo(OWN);
          applied(sent.tag(), new Result.Done());
        }
      }
      output.clear();
    }
    assertThat(kept).isGreaterThanOrEqualTo(2);
  }

  // Batches

  @Test
  void bufferedWritesShareABatchAndBatchesInFlightAreBounded() {
    serving();
    put("a", 1_000);
    put("b", 1_000);
    gateway.flush(now);
    assertThat(output.submits()).hasSize(1);
    for (int i = 0; i < 10; i++) {
      put("c", 1_000);
      gateway.flush(now);
    }

    assertThat(output.submits()).hasSize(BatchPacer.UNPACED);
    output.commands().subList(0, 2).forEach(sent -> applied(sent.tag(), DONE));
    output.clear();
    gateway.flush(now);
    assertThat(output.submits()).hasSize(1);
    assertThat(output.commands()).hasSize(9);
  }

  @Test
  void furtherBatchesFollowAfterAPause() {
    serving();
    for (int i = 0; i <= BatchPacer.UNPACED; i++) {
      put("v", 1_000);
      gateway.flush(now);
    }
    long pause = BatchPacer.UNPACED * WriteBatcher.PAUSE_NANOS;
    assertThat(gateway.wakeUpAt()).isEqualTo(now + pause);

    later(pause);

    assertThat(output.submits()).hasSize(BatchPacer.UNPACED + 1);
  }

  @Test
  void theSmallBatchesInFlightAreLimitedToo() {
    serving();
    for (int i = 0; i < 2 * BatchPacer.MAX_IN_FLIGHT; i++) {
      put("v", 60_000);
      now += BatchPacer.MAX_IN_FLIGHT * WriteBatcher.PAUSE_NANOS;
      gateway.flush(now);
    }

    assertThat(output.submits()).hasSize(BatchPacer.MAX_IN_FLIGHT);
  }

  @Test
  void aRenewalFollowsLittleMoreThanOnePipelineOfLargeWrites() {
    serving();
    for (int i = 0; i < 20; i++) {
      put("v".repeat(500_000), 60_000);
      later(millis(1));
    }
    Command renewal = new Command.RenewLeases(List.of(7L));
    request(write(renewal), null, 1_000);
    later(millis(1));

    assertThat(output.commands()).hasSize(9);
    assertThat(output.lastCommand().command()).isEqualTo(renewal);
  }

  @Test
  void aWriteLargerThanTheWindowIsSentBesideSmallOnesButNotBesideAnother() {
    serving();
    gateway.limitInFlightBytes(1_000);
    String large = "v".repeat(10_000);
    for (String value : List.of("small", large, "small", large)) {
      put(value, 1_000);
      later(millis(1));
    }
    assertThat(output.commands()).hasSize(3);
    assertThat(gateway.wantsFlush(now)).isFalse();

    applied(output.commands().get(1).tag(), DONE);

    assertThat(gateway.wantsFlush(now)).isTrue();
    gateway.flush(now);
    assertThat(output.commands()).hasSize(4);
  }

  @Test
  void aWriteThatTimedOutKeepsItsPartOfTheWindowUntilALaterResult() {
    serving();
    gateway.limitInFlightBytes(1_000);
    put("v".repeat(10_000), 1);
    gateway.flush(now);
    later(millis(1));
    put("v".repeat(10_000), 1_000);
    gateway.flush(now);
    assertThat(output.lastCommand().command()).isInstanceOf(Command.KeepAlive.class);

    applied(output.lastCommand().tag(), new Result.Done());
    gateway.flush(now);

    assertThat(output.lastCommand().command()).isInstanceOf(Command.Put.class);
  }

  @Test
  void shortTimeoutsDoNotLiftTheBoundOnBatches() {
    serving();
    writeWithShortTimeouts(null);

    assertThat(output.commands())
        .filteredOn(sent -> sent.command() instanceof Command.Put)
        .hasSize(BatchPacer.MAX_IN_FLIGHT);
  }

  @Test
  void aKeepAliveEndsTheWaitForBatchesThatTimedOutAndWereLost() {
    serving();
    writeWithShortTimeouts(null);
    put("waits", 1_000);
    assertThat(gateway.wantsFlush(now)).isFalse();
    assertThat(output.lastCommand().command()).isInstanceOf(Command.KeepAlive.class);

    applied(output.lastCommand().tag(), new Result.Done());
    gateway.flush(now);

    assertThat(output.lastCommand().command()).isInstanceOf(Command.Put.class);
  }

  @Test
  void aGatewayWithoutASessionOpensOneToEndThatWait() {
    leaderKnown(LEADER);
    writeWithShortTimeouts(new Request.Stamp(CLIENTS, 1, 0));
    request(write(putOf("waits")), new Request.Stamp(CLIENTS, 2, 0), 1_000);
    assertThat(output.lastCommand().command()).isInstanceOf(Command.OpenSession.class);

    applied(output.lastCommand().tag(), new Result.SessionOpened(OWN, 1));
    gateway.flush(now);

    assertThat(output.lastCommand().sequence()).isEqualTo(2);
  }

  private void writeWithShortTimeouts(Request.Stamp stamp) {
    for (int i = 0; i < BatchPacer.MAX_IN_FLIGHT + 2; i++) {
      request(write(putOf("v")), stamp, 1);
      gateway.flush(now);
      later(millis(4));
    }
  }

  @Test
  void writesWithAndWithoutASessionAreSentInTheOrderOfTheirArrival() {
    serving();
    request(write(putOf("v")), new Request.Stamp(CLIENTS, 1, 0), 1_000);
    put("v", 1_000);
    request(write(putOf("v")), new Request.Stamp(CLIENTS, 2, 0), 1_000);
    gateway.flush(now);

    assertThat(output.commands())
        .extracting(SessionCommand::session)
        .containsExactly(CLIENTS, OWN, CLIENTS);
  }

  @Test
  void aBatchIsClosedWhenItIsFull() {
    serving();
    for (int i = 0; i < 3; i++) {
      request(write(put(bytes("k"), new byte[510_000])), null, 1_000);
    }
    gateway.flush(now);

    assertThat(output.submits()).hasSize(2);
  }

  @Test
  void aLargeWriteDoesNotJoinABatchThatIsAlmostFull() {
    serving();
    request(write(put(bytes("k"), new byte[500_000])), null, 1_000);
    request(write(put(bytes("k"), new byte[1_500_000])), null, 1_000);
    gateway.flush(now);

    assertThat(output.submits()).hasSize(2);
  }

  @Test
  void stepsWithoutKeysOrValuesFillABatch() {
    serving();
    Transaction.Step empty =
        new Transaction.NestedTransaction(new Transaction(List.of(), List.of(), List.of()));
    Transaction steps = new Transaction(List.of(), Collections.nCopies(1_000, empty), List.of());
    for (int i = 0; i < 20; i++) {
      request(write(new Command.Transact(steps)), null, 1_000);
    }
    gateway.flush(now);
    later(millis(1));

    assertThat(output.commands()).hasSize(20);
    assertThat(output.submits()).hasSize(3);
  }

  // Reads

  @Test
  void aReadIsAskedOfTheLearnerOnlyOnceItHasAnIndex() {
    serving();
    long handle = read(1_000);
    gateway.flush(now);
    assertThat(output.localReads).isEmpty();
    Message.ReadIndexRequest asked = output.lastReadIndexRequest();

    readIndex(asked.id(), 12);
    assertThat(output.localReads).hasSize(1);
    assertThat(output.localReads.get(0).minSlot()).isEqualTo(12);
    Query.KeyAnswer answer = new Query.KeyAnswer(null, 7);
    gateway.answered(output.localReads.get(0).id(), List.of(answer), 13);

    assertThat(output.outcomes(handle)).containsExactly(new Outcome.Answered(answer, 13));
  }

  @Test
  void oneRoundServesAllReadsThatArrivedBeforeItAndNoneThatArrivedLater() {
    serving();
    read(1_000);
    read(1_000);
    gateway.flush(now);
    long late = read(1_000);
    Message.ReadIndexRequest first = output.lastReadIndexRequest();
    gateway.flush(now);
    Message.ReadIndexRequest second = output.lastReadIndexRequest();

    assertThat(second.id()).isGreaterThan(first.id());
    readIndex(first.id(), 12);
    assertThat(output.localReads).hasSize(1);
    assertThat(output.localReads.get(0).queries()).hasSize(2);
    assertThat(output.outcomes(late)).isEmpty();
  }

  @Test
  void readsThatWaitForTheReplicaHoldUpNoOthers() {
    serving();
    for (int i = 0; i < BatchPacer.UNPACED; i++) {
      staleRead(1_000);
    }
    read(1_000);
    assertThat(gateway.wantsFlush(now)).isTrue();
    gateway.flush(now);
    Message.ReadIndexRequest first = output.lastReadIndexRequest();
    readIndex(first.id(), 12);
    read(1_000);
    gateway.flush(now);

    assertThat(output.lastReadIndexRequest().id()).isGreaterThan(first.id());
  }

  @Test
  void aRoundWhoseReadsHaveTimedOutCountsUntilItIsAnswered() {
    serving();
    for (int i = 0; i < BatchPacer.UNPACED; i++) {
      read(1);
      gateway.flush(now);
    }
    Message.ReadIndexRequest abandoned = output.lastReadIndexRequest();
    now += 1_000_000;
    gateway.tick(now);
    readIndex(abandoned.id(), 12);
    read(1_000);
    gateway.flush(now);

    read(1_000);
    assertThat(gateway.wantsFlush(now)).isFalse();
  }

  @Test
  void furtherRoundsOfReadsArePacedUpToALimit() {
    serving();
    for (int inFlight = 0; inFlight < BatchPacer.MAX_IN_FLIGHT; inFlight++) {
      read(60_000);
      assertThat(gateway.wantsFlush(now)).isEqualTo(inFlight < BatchPacer.UNPACED);
      now += inFlight * ReadBatcher.PAUSE_NANOS;
      assertThat(gateway.wantsFlush(now)).isTrue();
      gateway.flush(now);
    }
    read(60_000);
    assertThat(gateway.wantsFlush(now + 1_000_000_000)).isFalse();
  }

  @Test
  void roundsOfReadsInFlightAreBoundedAndLaterReadsShareTheNext() {
    serving();
    for (int i = 0; i <= BatchPacer.UNPACED; i++) {
      read(1_000);
      gateway.flush(now);
    }
    Message.ReadIndexRequest last = output.lastReadIndexRequest();
    assertThat(gateway.wantsFlush(now)).isFalse();

    readIndex(last.id(), 12);
    assertThat(gateway.wantsFlush(now)).isTrue();
    gateway.flush(now);
    assertThat(output.lastReadIndexRequest().id()).isGreaterThan(last.id());
  }

  @Test
  void aReadIndexForAnEarlierIncarnationOrADuplicateChangesNothing() {
    serving();
    read(1_000);
    gateway.flush(now);
    long id = output.lastReadIndexRequest().id();

    gateway.receive("leader", new Message.ReadIndex(LIFE - 1, id, 3), now);
    assertThat(output.localReads).isEmpty();
    readIndex(id, 12);
    readIndex(id, 11);
    assertThat(output.localReads).hasSize(1);
  }

  @Test
  void anUnconfirmedReadGoesToWhoeverLeadsWithTheSameNumber() {
    serving();
    read(1_000);
    gateway.flush(now);
    assertThat(output.sent).isEmpty();
    later(millis(30));
    leaderKnown(NEXT_LEADER);

    Message.ReadIndexRequest request = output.lastReadIndexRequest();
    assertThat(output.sent).containsExactly(new Sent("leader", request), new Sent("next", request));
  }

  @Test
  void aReadNeedsNoLeader() {
    progressed(11);
    read(1_000);
    assertThat(gateway.wantsFlush(now)).isTrue();
    gateway.flush(now);

    lastVote("here", 11);
    assertThat(output.localReads).isEmpty();
    lastVote("next", 10);

    assertThat(output.localReads).extracting(Gateway.LocalRead::minSlot).containsExactly(11L);
    assertThat(output.sent).isEmpty();
  }

  @Test
  void aReadWaitsUntilTheReplicaHasAppliedTheVotesOfItsQuorum() {
    serving();
    read(1_000);
    gateway.flush(now);
    lastVote("here", 11);
    lastVote("leader", 12);
    assertThat(output.localReads).isEmpty();

    progressed(12);

    assertThat(output.localReads).extracting(Gateway.LocalRead::minSlot).containsExactly(12L);
  }

  @Test
  void aLeadersStatementConfirmsAReadBesideItsOwnLaterVote() {
    serving();
    read(1_000);
    gateway.flush(now);
    lastVote("here", 11);
    lastVote("leader", 12);

    long nonce = output.lastReadIndexRequest().nonce();
    gateway.receive("leader", new Message.Unasked(nonce, LEADER, "next", 11), now);

    assertThat(output.localReads).extracting(Gateway.LocalRead::minSlot).containsExactly(11L);
  }

  @Test
  void nobodyIsAskedAboutARoundThatTheLeaderHasAnsweredOrWhoseReadsHaveTimedOut() {
    serving();
    read(1);
    gateway.flush(now);
    read(1_000);
    gateway.flush(now);
    readIndex(output.lastReadIndexRequest().id(), 12);
    output.clear();

    later(millis(40));

    assertThat(output.queries).isEmpty();
    assertThat(output.sent).isEmpty();
  }

  @Test
  void aStaleReadNeedsNoLeader() {
    long handle = staleRead(1_000);

    assertThat(output.sent).isEmpty();
    Gateway.LocalRead asked = output.localReads.get(0);
    assertThat(asked.minSlot()).isZero();
    assertThat(asked.minRevision()).isEqualTo(4);
    gateway.answered(asked.id(), List.of(new Query.KeyAnswer(null, 5)), 9);
    assertThat(output.outcomes(handle)).hasSize(1);
  }

  @Test
  void aReadWithoutAnAnswerIsRefusedAtItsDeadlineForItChangedNothing() {
    serving();
    long handle = read(50);
    gateway.flush(now);
    later(millis(50));

    assertThat(output.refusal(handle)).isEqualTo(Reason.UNAVAILABLE);
    readIndex(output.lastReadIndexRequest().id(), 12);
    assertThat(output.localReads).isEmpty();
  }

  @Test
  void aReadThatTimesOutLeavesItsRoundAndTheOthersGetTheirOwnAnswers() {
    serving();
    long beforeIndex = read(50);
    long afterIndex = read(100);
    long patient = read(1_000);
    gateway.flush(now);
    later(millis(50));
    readIndex(output.lastReadIndexRequest().id(), 12);
    Gateway.LocalRead asked = output.localReads.get(0);
    assertThat(asked.queries()).hasSize(2);

    later(millis(50));
    Query.KeyAnswer own = new Query.KeyAnswer(null, 8);
    gateway.answered(asked.id(), List.of(new Query.KeyAnswer(null, 7), own), 13);

    assertThat(output.refusal(beforeIndex)).isEqualTo(Reason.UNAVAILABLE);
    assertThat(output.refusal(afterIndex)).isEqualTo(Reason.UNAVAILABLE);
    assertThat(output.outcomes(patient)).containsExactly(new Outcome.Answered(own, 13));
  }

  @Test
  void aReadThatTheLearnerCanNeverAnswerIsRefusedWithItsReason() {
    long handle = staleRead(1_000);
    long id = output.localReads.get(0).id();

    gateway.readRefused(id, "never");
    gateway.readRefused(id, "never");

    assertThat(output.outcomes(handle))
        .containsExactly(new Outcome.Refused(Reason.INVALID, "never"));
  }

  @Test
  void aLateAnswerOfTheLearnerIsIgnored() {
    long handle = staleRead(50);
    later(millis(50));
    gateway.answered(output.localReads.get(0).id(), List.of(new Query.KeyAnswer(null, 5)), 9);

    assertThat(output.outcomes(handle)).hasSize(1);
  }

  // Helpers that simulate the gateway's actor

  /** Brings the gateway into a state in which it knows the leader and has an open session. */
  private void serving() {
    progressed(11);
    leaderKnown(LEADER);
    put("opens the session", 1_000);
    gateway.flush(now);
    applied(output.lastCommand().tag(), new Result.SessionOpened(OWN, 1));
    later(millis(1_000)); // Let the initial put time out, so that the session is unused.
    output.clear();
  }

  private void progressed(long applied) {
    gateway.receive("here", new Message.Progress(applied + 1, applied, MEMBERS), now);
  }

  private void lastVote(String acceptor, long slot) {
    long nonce = output.lastReadIndexRequest().nonce();
    gateway.receive(acceptor, new Message.LastVote(nonce, 0, slot, LEADER), now);
  }

  private void leaderKnown(Ballot leader) {
    gateway.receive("here", new Message.LeaderKnown(leader), now);
  }

  private long put(String value, long timeoutMillis) {
    return request(write(putOf(value)), null, timeoutMillis);
  }

  private long read(long timeoutMillis) {
    return request(new Operation.LinearizableRead(new Query.Get(bytes("k"))), null, timeoutMillis);
  }

  private long staleRead(long timeoutMillis) {
    return request(new Operation.StaleRead(new Query.Get(bytes("k")), 4), null, timeoutMillis);
  }

  private long request(Operation operation, Request.Stamp stamp, long timeoutMillis) {
    gateway.request(
        output.caller(++lastHandle), new Request(lastHandle, operation, stamp, timeoutMillis), now);
    return lastHandle;
  }

  private void applied(long tag, Result result) {
    gateway.applied(List.of(new AppliedCommand("here", LIFE, tag, SLOT, result)), now);
  }

  private void readIndex(long id, long slot) {
    gateway.receive("leader", new Message.ReadIndex(LIFE, id, slot), now);
  }

  private void later(long nanos) {
    now += nanos;
    gateway.tick(now);
  }

  private static long millis(long millis) {
    return Duration.ofMillis(millis).toNanos();
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static Operation.Write write(Command command) {
    return new Operation.Write(command);
  }

  private static Command.Put put(byte[] key, byte[] value) {
    return new Command.Put(key, value, Command.Condition.NONE, false);
  }

  private static Command.Put putOf(String value) {
    return put(bytes("k"), bytes(value));
  }

  private record Sent(String to, Message message) {}

  /** Records the gateway's output. */
  private static final class Recorder {
    final List<Sent> sent = new ArrayList<>();
    final List<Sent> interests = new ArrayList<>();
    final List<Message.VotesQuery> queries = new ArrayList<>();
    final List<Gateway.LocalRead> localReads = new ArrayList<>();
    private final Map<Long, List<Outcome>> replies = new LinkedHashMap<>();

    void record(GatewayEffect effect) {
      if (effect instanceof GatewayEffect.Send send
          && send.message().message() instanceof Message.Progress progress) {
        interests.add(new Sent(send.message().node(), progress));
      } else if (effect instanceof GatewayEffect.Send send
          && send.message().role() == Role.PROPOSER) {
        sent.add(new Sent(send.message().node(), send.message().message()));
      } else if (effect instanceof GatewayEffect.Send send
          && send.message().message() instanceof Message.VotesQuery query) {
        queries.add(query);
      } else if (effect instanceof GatewayEffect.Read local) {
        localReads.add(local.read());
      } else if (effect instanceof GatewayEffect.Reply reply) {
        reply.caller().accept(reply.outcome());
      }
    }

    Consumer<Outcome> caller(long handle) {
      return outcome -> replies.computeIfAbsent(handle, any -> new ArrayList<>()).add(outcome);
    }

    void clear() {
      sent.clear();
      queries.clear();
      localReads.clear();
    }

    List<Outcome> outcomes(long handle) {
      return replies.getOrDefault(handle, List.of());
    }

    Reason refusal(long handle) {
      assertThat(outcomes(handle)).hasSize(1).hasOnlyElementsOfType(Outcome.Refused.class);
      return ((Outcome.Refused) outcomes(handle).get(0)).reason();
    }

    List<Sent> submits() {
      return sent.stream().filter(one -> one.message() instanceof Message.Submit).toList();
    }

    List<SessionCommand> commands() {
      return submits().stream()
          .map(one -> BatchCodec.decode(((Message.Submit) one.message()).commands()))
          .peek(batch -> assertThat(batch.gateway()).isEqualTo("here"))
          .map(BatchCodec.Batch::commands)
          .flatMap(List::stream)
          .toList();
    }

    SessionCommand lastCommand() {
      List<SessionCommand> commands = commands();
      return commands.get(commands.size() - 1);
    }

    Message.ReadIndexRequest lastReadIndexRequest() {
      return new Message.ReadIndexRequest(LIFE, queries.get(queries.size() - 1).nonce() - LIFE);
    }
  }
}
