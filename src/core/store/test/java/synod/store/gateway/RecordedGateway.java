package synod.store.gateway;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import synod.model.internal.Query;
import synod.model.request.Outcome;
import synod.model.request.Request;
import synod.paxos.Message;
import synod.store.log.AppliedCommand;

/** Passes the effects of every call to a recorder, so that a test cannot overlook any of them. */
record RecordedGateway(Gateway core, Consumer<GatewayEffect> recorder) {
  void request(Consumer<Outcome> caller, Request request, long now) {
    core.request(caller, request, now).forEach(recorder);
  }

  void cleanUp(Consumer<Outcome> caller, Request request, long now) {
    core.cleanUp(caller, request, now).forEach(recorder);
  }

  void flush(long now) {
    core.flush(now).forEach(recorder);
  }

  void tick(long now) {
    core.tick(now).forEach(recorder);
  }

  void receive(String from, Message.ForGateway message, long now) {
    core.receive(from, message, now).forEach(recorder);
  }

  void applied(List<AppliedCommand> results, long now) {
    core.applied(results, now).forEach(recorder);
  }

  void answered(long id, List<Query.Answer> answers, long appliedSlot) {
    core.answered(id, answers, appliedSlot).forEach(recorder);
  }

  void readRefused(long id, String reason) {
    core.readRefused(id, reason).forEach(recorder);
  }

  void resultsLost() {
    core.resultsLost().forEach(recorder);
  }

  void learnerRestarted() {
    core.learnerRestarted().forEach(recorder);
  }

  boolean wantsFlush(long now) {
    return core.wantsFlush(now);
  }

  long wakeUpAt() {
    return core.wakeUpAt();
  }

  int inFlight() {
    return core.inFlight();
  }

  void featureLevel(int version) {
    core.featureLevel(version);
  }

  void outOfSpace(Optional<String> reason) {
    core.outOfSpace(reason);
  }

  void limitInFlightBytes(int bufferBytes) {
    core.limitInFlightBytes(bufferBytes);
  }
}
