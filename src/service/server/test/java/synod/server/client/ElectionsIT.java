package synod.server.client;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.model.recipe.RecipeKind.ELECTION;
import static synod.model.recipe.RecipeKind.GROUP;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import synod.client.ConnectionMonitor;
import synod.client.ConnectionMonitor.State;
import synod.client.EphemeralKey;
import synod.client.GroupMember;
import synod.client.GroupMembership;
import synod.client.LeaderElection;
import synod.client.Ownership;
import synod.client.PrefixCache;
import synod.client.SynodClient;
import synod.client.config.ClientSettings;
import synod.model.KeyValue;
import synod.model.LossReason;
import synod.server.Cable;
import synod.testsupport.Await;

/** Tests elections and groups. */
class ElectionsIT extends RecipeFixture {

  @Test
  void aFailingListenerDoesNotHideATermFromTheOtherListeners() throws Exception {
    CompletableFuture<LossReason> revoked = new CompletableFuture<>();
    BlockingQueue<String> events = new LinkedBlockingQueue<>();
    LeaderElection.Listener failing =
        new LeaderElection.Listener() {
          @Override
          public void elected(Ownership leadership) {
            throw new IllegalStateException("the application's own mistake");
          }

          @Override
          public void revoked(LossReason reason) {
            revoked.complete(reason);
          }
        };
    LeaderElection election =
        client.election("others").listener(failing).listener(new Worker("b", events)).start();
    assertThat(List.of(take(events), take(events))).containsExactly("b elected", "b revoked");
    assertThat(revoked).isCompletedWithValue(LossReason.LISTENER_FAILED);
    election.close();
  }

  @Test
  void aLeaderStopsBeforeItHandsOverAndIsKnownToObservers() throws Exception {
    BlockingQueue<String> events = new LinkedBlockingQueue<>();
    BlockingQueue<String> seen = new LinkedBlockingQueue<>();
    try (PrefixCache observer =
        client
            .election("handover")
            .observe(leader -> seen.add(leader.map(KeyValue::text).orElse("nobody")))
            .block()) {
      assertThat(take(seen)).isEqualTo("nobody");
      LeaderElection ann = new Worker("ann", events).join(client, "handover", LONG_TTL);
      assertThat(take(events)).isEqualTo("ann elected");
      assertThat(take(seen)).isEqualTo("ann");
      LeaderElection bob = new Worker("bob", events).join(client, "handover", LONG_TTL);
      awaitKeys(ELECTION.prefix("handover"), 2);
      assertThat(client.election("handover").leader().block().map(KeyValue::text)).hasValue("ann");

      ann.resign();
      assertThat(ann.isLeader()).isFalse();
      assertThat(take(events)).isEqualTo("ann revoked");
      assertThat(take(events)).isEqualTo("bob elected");
      assertThat(take(seen)).isEqualTo("bob");

      bob.close();
      assertThat(events.poll()).isEqualTo("bob revoked");
      assertThat(take(events)).isEqualTo("ann elected");
      ann.close();
      assertThat(client.election("handover").leader().block()).isEmpty();
      observer.reached(client.get("a").block().revision()).block();
      assertThat(observer.entries()).isEmpty();
    }
  }

  @Test
  void aCandidateWhoseListenerFailsResignsAndMayCloseItself() throws Exception {
    AtomicInteger terms = new AtomicInteger();
    CompletableFuture<LeaderElection> started = new CompletableFuture<>();
    CompletableFuture<Void> closed = new CompletableFuture<>();
    LeaderElection.Listener listener =
        leadership -> {
          if (terms.incrementAndGet() == 1) {
            throw new IllegalStateException("the application's own mistake");
          }
          started.join().close();
          closed.complete(null);
        };
    started.complete(client.election("failing").ttl(LONG_TTL).listener(listener).start());
    get(closed);
    awaitKeys(ELECTION.prefix("failing"), 0);
    assertThat(terms).hasValue(2);
  }

  @Test
  void anAwaitedLeadershipHasTimeRemainingUntilItEnds() throws Exception {
    LeaderElection election = client.election("awaited").ttl(LONG_TTL).start();
    Ownership leadership = election.awaitLeadership();
    assertThat(leadership.remaining()).isPositive().isLessThanOrEqualTo(LONG_TTL);

    get(election.closeAsync());
    assertThat(leadership.remaining()).isZero();
  }

  @Test
  void aListenerWhoseTurnComesAfterTheLeadershipIsNotCalled() throws Exception {
    BlockingQueue<String> events = new LinkedBlockingQueue<>();
    LeaderElection election =
        client
            .election("turns")
            .listener(new Worker("first", events))
            .listener(new Worker("second", events))
            .start();
    assertThat(take(events)).isEqualTo("first elected");
    get(election.closeAsync());
    assertThat(events).containsExactly("first revoked");
  }

  @Test
  void electionsAndEphemeralKeysRecoverFromAnOutageThatTheMonitorReports() throws Exception {
    BlockingQueue<String> events = new LinkedBlockingQueue<>();
    BlockingQueue<State> states = new LinkedBlockingQueue<>();
    try (Cable cable = new Cable(node.uri("/").getPort());
        SynodClient cutOff =
            SynodClient.connect(
                ClientSettings.builder()
                    .node("n1", "127.0.0.1", cable.port())
                    .requestTimeout(SHORT_TTL)
                    .build());
        ConnectionMonitor monitor = cutOff.monitor(states::add);
        EphemeralKey key = cutOff.ephemeralKey("members/ann", "here", SHORT_TTL);
        LeaderElection election = new Worker("ann", events).join(cutOff, "outage", SHORT_TTL)) {
      assertThat(take(states)).isEqualTo(State.CONNECTED);
      assertThat(take(events)).isEqualTo("ann elected");
      get(key.registered());

      cable.unplug();
      assertThat(take(events)).isEqualTo("ann revoked");
      assertThat(take(states)).isEqualTo(State.DISCONNECTED);
      assertThat(monitor.problem()).isPresent();
      awaitKeys("members/", 0);
      assertThat(key.isRegistered()).isFalse();

      cable.plugIn();
      assertThat(take(events)).isEqualTo("ann elected");
      assertThat(election.isLeader()).isTrue();
      assertThat(take(states)).isEqualTo(State.CONNECTED);
      awaitKeys("members/", 1);
      client.delete("members/ann").block();
      awaitKeys("members/", 1);
    }
    assertThat(take(states)).isEqualTo(State.CLOSED);
    assertThat(client.get("members/ann").block().entry()).isEmpty();
  }

  @Test
  void aGroupShowsTheLatestMemberOfEachIdInJoiningOrder() throws Exception {
    GroupMembership.Builder group = client.group("crew").ttl(LONG_TTL);
    try (GroupMembership observer = group.observe();
        GroupMembership old = group.payload("old").join("a/b")) {
      assertThat(get(old.ready()).self()).map(GroupMember::id).hasValue("a/b");
      GroupMembership other = group.payload("other").join("z");
      get(other.ready());
      try (GroupMembership restarted = group.payload("new").join("a/b")) {
        assertThat(get(restarted.ready()).members())
            .map(GroupMember::payload)
            .containsExactly("other", "new");
        Await.until(() -> old.view().self().isEmpty());
        other.close();
        Await.until(
            () -> observer.view().members().equals(restarted.view().self().stream().toList()));
      }
    }
    awaitKeys(GROUP.prefix("crew"), 0);
  }

  @Test
  void neitherAStrayKeyNorAFailingListenerHidesAMember() throws Exception {
    client.put(GROUP.prefix("stray"), "").block();
    CompletableFuture<GroupMember> seen = new CompletableFuture<>();
    try (GroupMembership member =
        client
            .group("stray")
            .listener(
                view -> {
                  throw new IllegalStateException("this listener always fails");
                })
            .listener(view -> view.self().ifPresent(seen::complete))
            .join("a")) {
      assertThat(get(member.ready()).members()).containsExactly(get(seen));
    }
  }

  @Test
  void aMemberChangesItsPayloadAndKeepsItsToken() throws Exception {
    try (GroupMembership observer = client.group("draining").observe();
        GroupMembership member = client.group("draining").payload("serving").join("ann")) {
      long token = get(member.ready()).self().orElseThrow().token();
      member.setPayload("stopping");
      member.setPayload("stopped");
      List<GroupMember> expected = List.of(new GroupMember("ann", "stopped", token));
      Await.until(() -> observer.view().members().equals(expected));
    }
  }

  private static <T> T take(BlockingQueue<T> queue) throws InterruptedException {
    T next = queue.poll(20, TimeUnit.SECONDS);
    assertThat(next).isNotNull();
    return next;
  }

  /** Records a candidate's events. Like a leader's main loop, it runs until it is interrupted. */
  private record Worker(String name, BlockingQueue<String> events)
      implements LeaderElection.Listener {
    @Override
    public void elected(Ownership leadership) throws Exception {
      events.add(name + " elected");
      new CompletableFuture<Void>().get();
    }

    @Override
    public void revoked(LossReason reason) {
      events.add(name + " revoked");
    }

    LeaderElection join(SynodClient via, String election, Duration ttl) {
      return via.election(election).value(name).ttl(ttl).listener(this).start();
    }
  }
}
