package synod.api.etcd.watch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.google.protobuf.ByteString;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.access.loop.EventLoop;
import synod.access.memory.ConnectionMemoryPool;
import synod.access.memory.MemoryBudget;
import synod.access.read.SliceSink;
import synod.api.etcd.rpc.CallHandler;
import synod.api.etcd.rpc.EtcdError;
import synod.api.etcd.rpc.RpcResponder;
import synod.etcd.messages.Event;
import synod.etcd.messages.ResponseHeader;
import synod.etcd.messages.WatchCancelRequest;
import synod.etcd.messages.WatchCreateRequest;
import synod.etcd.messages.WatchProgressRequest;
import synod.etcd.messages.WatchRequest;
import synod.etcd.messages.WatchResponse;
import synod.model.KeyRange;
import synod.model.internal.AccessControl;
import synod.model.internal.Command;
import synod.model.internal.Principal;
import synod.model.internal.RequestLimits;
import synod.model.internal.Transaction;
import synod.node.loop.NodeLoop;
import synod.testsupport.Allocation;

/** Each watch gets all matching changes, once and in order, however slow its client is. */
class WatchDispatcherTest {
  private static final EventLoop LOOP = new EventLoop(new NodeLoop("test"));

  private final FakeChanges changes = new FakeChanges();
  private final MemoryBudget memory = new MemoryBudget(LOOP, 32 << 20, refusal -> {});
  private final ConnectionMemoryPool retained = new ConnectionMemoryPool(14 << 20, refusal -> {});
  private final WatchDispatcher dispatcher =
      new WatchDispatcher(changes, retained, new AtomicLong(), Duration.ofMinutes(10));

  @AfterAll
  static void stop() {
    LOOP.thread().shutdownGracefully(0, 2, TimeUnit.SECONDS);
  }

  private AccessControl access = AccessControl.NONE;

  /** A client that reads its responses either immediately or when the test asks it to. */
  private class Client implements RpcResponder<WatchResponse> {
    private final ServerWatchStream stream =
        new ServerWatchStream(
            dispatcher,
            memory,
            revision -> ResponseHeader.newBuilder().setRevision(revision).build(),
            () -> access,
            this);

    private final List<WatchResponse> received = new ArrayList<>();
    private final List<CompletableFuture<Void>> waiting = new ArrayList<>();
    private boolean isSlow;
    private String address = "127.0.0.1";
    private Encoding encoding = Encoding.GRPC;

    @Override
    public Encoding encoding() {
      return encoding;
    }

    void watch(WatchCreateRequest.Builder request) {
      stream.accept(WatchRequest.newBuilder().setCreateRequest(request).build());
    }

    void cancel(long id) {
      stream.accept(
          WatchRequest.newBuilder()
              .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id))
              .build());
    }

    void askForProgress() {
      stream.accept(
          WatchRequest.newBuilder()
              .setProgressRequest(WatchProgressRequest.getDefaultInstance())
              .build());
    }

    void takeAll() {
      List<CompletableFuture<Void>> now = List.copyOf(waiting);
      waiting.clear();
      now.forEach(taken -> taken.complete(null));
    }

    List<Event> events(long id) {
      return received.stream()
          .filter(answer -> answer.getWatchId() == id)
          .flatMap(answer -> answer.getEventsList().stream())
          .toList();
    }

    @Override
    public CompletionStage<Void> send(WatchResponse answer, MemoryBudget.Reservation reserved) {
      received.add(answer);
      CompletableFuture<Void> taken = new CompletableFuture<>();
      taken.thenRun(
          () -> {
            if (reserved != null) {
              reserved.release();
            }
          });
      if (isSlow) {
        waiting.add(taken);
      } else {
        taken.complete(null);
      }
      return taken;
    }

    @Override
    public SliceSink<byte[]> slices() {
      ByteArrayOutputStream message = new ByteArrayOutputStream();
      int before = received.size();
      return new SliceSink<>() {
        @Override
        public CompletionStage<Void> accept(
            byte[] slice, MemoryBudget.Reservation reserved, boolean isLast) {
          assertThat(received).as("responses within another response").hasSize(before);
          message.writeBytes(slice);
          return isLast ? send(parse(message.toByteArray()), reserved) : CallHandler.DONE;
        }

        @Override
        public boolean isClosed() {
          return false;
        }

        @Override
        public String client() {
          return address;
        }
      };
    }

    @Override
    public Principal principal() {
      return new Principal("ann", 1);
    }

    @Override
    public void end(WatchResponse last, MemoryBudget.Reservation reserved) {
      throw new AssertionError("a watch has no last answer");
    }

    @Override
    public void end() {
      throw new AssertionError("a watch doesn't end by itself");
    }

    @Override
    public void fail(Throwable failure) {
      throw new AssertionError(failure);
    }

    @Override
    public boolean isClosed() {
      return false;
    }

    @Override
    public String client() {
      return address;
    }

    @Override
    public Duration timeout() {
      return Duration.ofSeconds(1);
    }
  }

  private static WatchResponse parse(byte[] message) {
    ByteBuffer bytes = ByteBuffer.wrap(message, 1, message.length - 1);
    assertThat(bytes.getInt()).isEqualTo(bytes.remaining());
    try {
      return WatchResponse.parseFrom(bytes);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private static WatchCreateRequest.Builder of(String key, String end) {
    return WatchCreateRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(key))
        .setRangeEnd(ByteString.copyFromUtf8(end));
  }

  private static String text(Event event) {
    return event.getKv().getModRevision()
        + " "
        + event.getKv().getKey().toStringUtf8()
        + (event.getType() == Event.EventType.DELETE
            ? " deleted"
            : "=" + event.getKv().getValue().toStringUtf8());
  }

  /** Runs a test on the event loop, so that no other task interleaves with it. */
  private static void onLoop(Runnable test) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    LOOP.execute(
        () -> {
          try {
            test.run();
            done.complete(null);
          } catch (Throwable e) {
            done.completeExceptionally(e);
          }
        });
    done.orTimeout(60, TimeUnit.SECONDS).join();
  }

  @Test
  void aClosedCallIsNotKeptInTheQueueOfWatchesThatCatchUp() {
    onLoop(
        () -> {
          changes.put("a", "0");
          changes.holdsReads = true;
          WeakReference<Client> last = null;
          for (int i = 0; i < 100; i++) {
            last = closedWhileBehind();
          }
          System.gc();
          assertThat(last.get()).isNull();
        });
  }

  private WeakReference<Client> closedWhileBehind() {
    Client client = new Client();
    client.watch(of("a", "").setStartRevision(1));
    changes.answerAll();
    client.stream.close();
    changes.answerAll();
    return new WeakReference<>(client);
  }

  @Test
  void aWatchGetsTheChangesAfterItsCreation() {
    onLoop(
        () -> {
          changes.put("a", "0");
          Client client = new Client();
          client.watch(of("a", ""));
          client.watch(of("a", "c"));
          changes.answerAll();
          changes.put("a", "1");
          changes.put("b", "2");
          changes.answerAll();

          assertThat(client.received.get(0).getCreated()).isTrue();
          assertThat(client.received.get(0).getHeader().getRevision()).isEqualTo(2);
          assertThat(client.events(0)).map(WatchDispatcherTest::text).containsExactly("3 a=1");
          assertThat(client.events(1))
              .map(WatchDispatcherTest::text)
              .containsExactly("3 a=1", "4 b=2");
        });
  }

  @Test
  void watchesOfTheSameKeysKeepTheirOwnFiltersAndFirstRevisions() {
    onLoop(
        () -> {
          Client client = new Client();
          client.watch(of("a", "c"));
          client.watch(of("a", "c").setStartRevision(3));
          client.watch(of("a", "c").setStartRevision(9));
          client.watch(of("a", "c").addFilters(WatchCreateRequest.FilterType.NOPUT));
          client.watch(of("a", "c"));
          changes.answerAll();
          changes.put("a", "1");
          changes.put("b", "2");
          changes.answerAll();

          assertThat(client.events(0))
              .map(WatchDispatcherTest::text)
              .containsExactly("2 a=1", "3 b=2");
          assertThat(client.events(1)).map(WatchDispatcherTest::text).containsExactly("3 b=2");
          assertThat(client.events(2)).isEmpty();
          assertThat(client.events(3)).isEmpty();
          assertThat(client.events(4)).isEqualTo(client.events(0));
        });
  }

  @Test
  void watchesOfTheSameKeysThatAreBehindCatchUpTogether() {
    onLoop(
        () -> {
          changes.put("a", "1");
          changes.put("b", "2");
          changes.put("a", "3");
          Client client = new Client();
          for (int id = 0; id < 100; id++) {
            client.watch(of("a", "c").setStartRevision(id < 99 ? 3 + id % 2 : 2));
          }
          client.watch(of("b", "c").setStartRevision(3));
          int toCreate = changes.reads;
          changes.answerAll();

          assertThat(changes.reads - toCreate).isLessThan(10);
          assertThat(client.events(97)).map(WatchDispatcherTest::text).containsExactly("4 a=3");
          assertThat(client.events(98))
              .map(WatchDispatcherTest::text)
              .containsExactly("3 b=2", "4 a=3");
          assertThat(client.events(99)).hasSize(3);
          assertThat(client.events(100)).map(WatchDispatcherTest::text).containsExactly("3 b=2");
        });
  }

  @Test
  void watchesCountByTheirSize() {
    onLoop(
        () -> {
          String key = "a".repeat(RequestLimits.KEY_ALLOWANCE);
          Client greedy = new Client();
          for (int i = 0; i < 2_000; i++) {
            greedy.watch(of(key, ""));
          }
          changes.answerAll();
          assertThat(greedy.stream.watchers()).hasSizeBetween(1_000, 1_500);

          greedy.stream.close();
          Client next = new Client();
          for (int i = 0; i < 10_000; i++) {
            next.watch(of("/registry/pods/" + i, ""));
          }
          changes.answerAll();
          assertThat(next.stream.watchers()).hasSize(10_000);
        });
  }

  @Test
  void aFailedStepEndsEveryWatchThatMayHaveMissedAnEvent() {
    onLoop(
        () -> {
          List<Throwable> failures = new ArrayList<>();
          class Ending extends Client {
            @Override
            public void fail(Throwable failure) {
              failures.add(failure);
            }
          }
          Client other = new Ending();
          Client broken =
              new Ending() {
                @Override
                public CompletionStage<Void> send(
                    WatchResponse answer, MemoryBudget.Reservation reserved) {
                  if (answer.getEventsCount() > 0) {
                    throw new IllegalStateException("a bug");
                  }
                  return super.send(answer, reserved);
                }
              };
          broken.watch(of("a", ""));
          other.watch(of("b", ""));
          changes.answerAll();

          changes.put("a", "1");
          changes.answerAll();
          changes.put("b", "1");
          changes.answerAll();

          assertThat(failures).containsExactly(EtcdError.WATCHES_FAILED, EtcdError.WATCHES_FAILED);
          assertThat(other.events(0)).isEmpty();
          assertThat(retained.used()).isZero();
        });
  }

  @Test
  void aRangeEndCountsWithTheRegionThatItTakes() {
    onLoop(
        () -> {
          new Client().watch(of("a", "b".repeat((2 << 20) - 14)));
          changes.answerAll();
          assertThat(retained.used()).isGreaterThan(4 << 20);
        });
  }

  @Test
  void theWatchesOfAGroupOrQueueShareTheKeysThatItKeeps() {
    onLoop(
        () -> {
          changes.put("a", "1");
          Client client = new Client();
          client.watch(of("a", "b"));
          client.watch(of("a", "b"));
          changes.answerAll();
          changes.holdsReads = true;
          IntStream.range(0, 4).forEach(i -> client.watch(of("a", "c").setStartRevision(1)));
          changes.answerAll();
          List<WatchFilter> filters =
              client.stream.watchers().stream().map(Watcher::filter).toList();
          assertThat(List.of(filters.get(0) == filters.get(1), filters.get(4) == filters.get(5)))
              .containsExactly(true, true);
        });
  }

  @ParameterizedTest
  @ValueSource(ints = {10, ChangePage.MAX_BYTES})
  void aCancelledWatchCountsUntilItsEventsHaveBeenWritten(int valueBytes) {
    onLoop(
        () -> {
          changes.put("a", "x".repeat(valueBytes));
          Client client = new Client();
          client.isSlow = true;
          client.watch(of("a", "").setStartRevision(1));
          changes.answerAll();
          client.cancel(0);
          changes.answerAll();
          assertThat(retained.used()).isPositive();

          client.takeAll();
          changes.answerAll();
          assertThat(retained.used()).isZero();
        });
  }

  @Test
  void aWatchOfAClosedCallCountsUntilItsReadHasEnded() {
    onLoop(
        () -> {
          changes.put("a", "1");
          changes.holdsReads = true;
          closedWhileBehind();
          assertThat(retained.used()).isPositive();

          changes.held.get(0).completeExceptionally(EtcdError.STOPPED);
          assertThat(retained.used()).isZero();
        });
  }

  @Test
  void aLargeRevisionThatWaitsKeepsNoOldIndex() {
    onLoop(
        () -> {
          changes.put("a", "x".repeat(ChangePage.MAX_BYTES));
          new Client().watch(of("a", "").setStartRevision(2));
          while (changes.lastRead == null) {
            assertThat(changes.answerNext()).isTrue();
          }
          changes.holdsReads = true;
          changes.answerAll();
          changes.put("b", "1");
          System.gc();
          assertThat(changes.held).hasSize(1);
          assertThat(changes.lastRead.get()).isNull();
        });
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aSharedReadThatWaitsKeepsNoCancelledWatch(int reads) {
    onLoop(
        () -> {
          Client client = new Client();
          client.watch(of("a", ""));
          client.watch(of("b", ""));
          changes.answerAll();
          WeakReference<WatchGroup> second =
              new WeakReference<>(client.stream.watchersFrom(1).iterator().next().group());
          changes.put("a", "x".repeat(ChangePage.MAX_BYTES));
          changes.reads = 0;
          // The first read finds that the revision is large, and the second searches it.
          while (changes.reads < reads) {
            assertThat(changes.answerNext()).isTrue();
          }
          client.cancel(1);
          System.gc();
          assertThat(second.get()).isNull();

          changes.answerAll();
          assertThat(client.events(0)).hasSize(1);
        });
  }

  @ParameterizedTest
  @ValueSource(ints = {ChangePage.MAX_BYTES - 1_000, ChangePage.MAX_BYTES})
  void aPageOrFragmentReservesTheMemoryThatItsCallNeeds(int bytes) {
    onLoop(
        () -> {
          changes.put("a", "x".repeat(bytes));
          Client client = new Client();
          client.encoding = RpcResponder.Encoding.JSON_LINE;
          client.watch(of("a", "").setStartRevision(2).setFragment(true));
          changes.answerAll();
          assertThat(client.events(0)).hasSize(1);
          assertThat(changes.largestSlice)
              .isGreaterThan(bytes + (bytes < ChangePage.MAX_BYTES ? bytes * 4L / 3 : 4 << 20));
        });
  }

  @Test
  void aCallThatNeedsMoreMemoryForItsEventsCatchesUpInSmallerPages() {
    onLoop(
        () -> {
          for (int i = 0; i < 30; i++) {
            changes.put("a", "x".repeat(50_000));
          }
          Client client =
              new Client() {
                @Override
                public long memoryFor(long bytes) {
                  return 5 * bytes;
                }
              };
          client.watch(of("a", "").setStartRevision(2));
          changes.answerAll();
          assertThat(client.events(0)).hasSize(30);
          assertThat(changes.largestSlice).isLessThan((2 << 20) + 5 * 51_000);
        });
  }

  @Test
  void periodicProgressThatWaitsKeepsNoCancelledWatch() {
    onLoop(
        () -> {
          Client client = new Client();
          IntStream.range(0, 100)
              .forEach(i -> client.watch(of("a" + i, "").setProgressNotify(true)));
          changes.answerAll();
          WeakReference<Watcher> first =
              new WeakReference<>(client.stream.watchers().iterator().next());
          client.isSlow = true;
          changes.progressTimer.run();
          changes.answerAll();
          client.cancel(0);
          changes.answerAll();
          System.gc();
          assertThat(first.get()).isNull();
          assertThat(client.waiting).isNotEmpty();
        });
  }

  @Test
  void aPausedClientHoldsLittleMemoryAndMissesNothing() {
    onLoop(
        () -> {
          Client client = new Client();
          client.watch(of("a", ""));
          changes.answerAll();
          client.isSlow = true;
          for (int i = 0; i < 50; i++) {
            changes.put("a", "x".repeat(200_000));
            changes.answerAll();
          }
          assertThat(client.events(0)).hasSizeLessThan(10);

          client.isSlow = false;
          client.takeAll();
          changes.answerAll();
          assertThat(client.events(0))
              .map(event -> event.getKv().getModRevision())
              .isEqualTo(LongStream.rangeClosed(2, 51).boxed().toList());
        });
  }

  private static AccessControl access(KeyRange... readable) {
    TreeMap<String, AccessControl.User> users = new TreeMap<>();
    users.put("root", new AccessControl.User("", 1, new TreeSet<>(List.of("root"))));
    users.put("ann", new AccessControl.User("", 1, new TreeSet<>(List.of("role"))));
    TreeMap<String, AccessControl.Role> roles = new TreeMap<>();
    roles.put(
        "role",
        new AccessControl.Role(
            Stream.of(readable)
                .map(range -> new AccessControl.Grant(range, true, false))
                .toList()));
    return new AccessControl(1, true, new byte[0], users, roles);
  }

  @Test
  void aWatchEndsWhenItsClientMayNotReadItsKeysAnyMore() {
    onLoop(
        () -> {
          access = access(KeyRange.withPrefix(new byte[] {'a'}));
          Client client = new Client();
          client.watch(of("a", "b"));
          client.watch(of("a", "c"));
          changes.answerAll();
          assertThat(client.received.get(1).getCancelReason())
              .isEqualTo("rpc error: code = PermissionDenied desc = etcdserver: permission denied");
          changes.put("a", "1");
          changes.answerAll();

          access = access();
          changes.put("a", "secret");
          changes.answerAll();
          assertThat(client.events(0)).map(WatchDispatcherTest::text).containsExactly("2 a=1");
          WatchResponse last = client.received.get(client.received.size() - 1);
          assertThat(last.getCanceled()).isTrue();
          assertThat(last.getCancelReason())
              .isEqualTo("rpc error: code = PermissionDenied desc = etcdserver: permission denied");
        });
  }

  @Test
  void theChangesOfARevisionArriveTogetherWithTheirPreviousValues() {
    onLoop(
        () -> {
          changes.put("a", "1");
          Client client = new Client();
          client.watch(of("a", "z").setPrevKv(true));
          changes.answerAll();
          changes.apply(
              new Command.Transact(
                  new Transaction(
                      List.of(),
                      List.of(
                          new Transaction.Put(bytes("b"), bytes("2"), 0, false),
                          new Transaction.Delete(KeyRange.of(bytes("a")), false)),
                      List.of())));
          changes.answerAll();

          WatchResponse answer = client.received.get(1);
          assertThat(answer.getEventsList())
              .map(WatchDispatcherTest::text)
              .containsExactly("3 b=2", "3 a deleted");
          assertThat(answer.getEvents(0).hasPrevKv()).isFalse();
          assertThat(answer.getEvents(1).getPrevKv().getValue().toStringUtf8()).isEqualTo("1");
        });
  }

  @Test
  void revisionsThatAreReadTogetherGetAnAnswerEach() {
    onLoop(
        () -> {
          Client client = new Client();
          client.watch(of("a", "z"));
          changes.answerAll();
          client.received.clear();
          List.of("a", "b", "c").forEach(key -> changes.put(key, "1"));
          changes.answerAll();

          assertThat(client.received)
              .map(answer -> answer.getHeader().getRevision())
              .containsExactly(2L, 3L, 4L);
        });
  }

  @Test
  void aLargeRevisionIsFragmentedOnRequest() {
    onLoop(
        () -> {
          byte[] value = new byte[500_000];
          Command both =
              new Command.Transact(
                  new Transaction(
                      List.of(),
                      List.of(
                          new Transaction.Put(bytes("a"), value, 0, false),
                          new Transaction.Put(bytes("b"), value, 0, false)),
                      List.of()));
          changes.apply(both);
          Client client = new Client();
          client.watch(of("a", "z").setPrevKv(true).setFragment(true));
          client.watch(of("a", "z").setPrevKv(true));
          changes.answerAll();
          client.received.clear();
          changes.apply(both);
          changes.answerAll();

          assertThat(client.received)
              .extracting(
                  WatchResponse::getWatchId,
                  WatchResponse::getEventsCount,
                  WatchResponse::getFragment)
              .containsExactly(tuple(0L, 1, true), tuple(0L, 1, false), tuple(1L, 2, false));
        });
  }

  private void deleteRange(String from, String to) {
    Transaction.Delete delete = new Transaction.Delete(new KeyRange(bytes(from), bytes(to)), false);
    changes.apply(new Command.Transact(new Transaction(List.of(), List.of(delete), List.of())));
  }

  @Test
  void aRevisionOfAnySizeIsOneUninterruptedResponseWithAllPreviousValues() {
    onLoop(
        () -> {
          for (int i = 10; i < 50; i++) {
            changes.put("k" + i, "x".repeat(200_000));
          }
          Client client = new Client();
          client.watch(of("k", "l").setPrevKv(true));
          client.watch(of("k20", ""));
          client.watch(of("z", ""));
          changes.answerAll();
          deleteRange("k", "l");
          changes.put("z", "1");
          changes.put("k10", "2");
          // At every step of the large response, send requests and events for other watches.
          for (int step = 0; step < 100 && changes.answerNext(); step++) {
            client.watch(of("other", ""));
            changes.put("z", "1");
          }
          changes.answerAll();

          WatchResponse large =
              client.received.stream().filter(each -> each.getEventsCount() == 40).findAny().get();
          assertThat(large.getEventsList())
              .allMatch(e -> e.getPrevKv().getValue().size() == 200_000);
          assertThat(client.events(0))
              .hasSize(41)
              .map(WatchDispatcherTest::text)
              .endsWith("42 k49 deleted", "44 k10=2");
          assertThat(client.events(1))
              .map(WatchDispatcherTest::text)
              .containsExactly("42 k20 deleted");
          assertThat(client.events(2)).hasSize(101);
          assertThat(client.stream.watchers()).hasSize(103);
          assertThat(changes.largestSlice).isLessThan(1 << 20);
        });
  }

  @Test
  void aWatchThatJoinsAtAnyMomentGetsItsValues() {
    for (int steps = 0; steps < 16; steps++) {
      for (int size : new int[] {10, 1_000_000}) {
        int before = steps;
        onLoop(() -> new WatchDispatcherTest().joinAfter(before, "x".repeat(size)));
      }
    }
  }

  private void joinAfter(int steps, String value) {
    changes.put("a", value);
    Client client = new Client();
    client.watch(of("a", "").addFilters(WatchCreateRequest.FilterType.NOPUT).setPrevKv(true));
    changes.put("b", value);
    changes.answerAll();
    changes.apply(
        new Command.Transact(
            new Transaction(
                List.of(),
                List.of(
                    new Transaction.Put(bytes("b"), bytes("new"), 0, false),
                    new Transaction.Delete(KeyRange.of(bytes("a")), false)),
                List.of())));
    for (int i = 0; i < steps; i++) {
      changes.answerNext();
    }
    Client late = new Client();
    late.watch(of("a", "c").setStartRevision(4).setPrevKv(true));
    changes.answerLast();
    changes.answerAll();

    assertThat(late.events(0))
        .map(WatchDispatcherTest::text)
        .containsExactly("4 b=new", "4 a deleted");
    assertThat(late.events(0)).allMatch(e -> e.getPrevKv().getValue().size() == value.length());
  }

  @Test
  void aBurstOfNewWatchesSharesItsReads() {
    onLoop(
        () -> {
          Client client = new Client();
          for (int i = 0; i < 100; i++) {
            client.watch(of("k" + i, ""));
          }
          changes.answerAll();

          assertThat(client.stream.watchers()).hasSize(100);
          assertThat(changes.reads).isEqualTo(2);
        });
  }

  @Test
  void theIndexFindsExactlyTheRangesThatContainAKey() {
    List<String> keys = List.of("a", "aa", "ab", "abb", "ac", "b", "ba", "c");
    onLoop(
        () -> {
          Client client = new Client();
          for (String key : keys) {
            Stream.concat(Stream.of("", "\0"), keys.stream().filter(end -> end.compareTo(key) > 0))
                .forEach(end -> client.watch(of(key, end)));
          }
          changes.answerAll();
          keys.forEach(key -> changes.put(key, ""));
          changes.answerAll();

          for (Watcher watcher : client.stream.watchers()) {
            assertThat(client.events(watcher.id()))
                .map(event -> event.getKv().getKey().toStringUtf8())
                .isEqualTo(keys.stream().filter(k -> watcher.range().contains(bytes(k))).toList());
          }
        });
  }

  @Test
  void theIndexStaysExactWhileWatchesComeAndGo() {
    onLoop(
        () -> {
          Random random = new Random(1);
          Client client = new Client();
          for (int round = 0; round < 20; round++) {
            for (int i = 0; i < 30; i++) {
              int first = 100 + random.nextInt(100);
              List<String> ends = List.of("", "\0", "" + (first + 1 + random.nextInt(20)));
              client.watch(
                  of("" + first, ends.get(random.nextInt(20) % 19 == 0 ? 1 : 2 * random.nextInt(2)))
                      .setPrevKv(random.nextBoolean()));
              client.cancel(random.nextInt(30 * (round + 1)));
            }
            changes.answerAll();
            client.received.clear();
            List<String> keys = random.ints(5, 100, 220).mapToObj(key -> "" + key).toList();
            keys.forEach(key -> changes.put(key, "v"));
            int reads = changes.reads;
            changes.answerAll();

            for (Watcher watcher : client.stream.watchers()) {
              assertThat(client.events(watcher.id()))
                  .map(event -> event.getKv().getKey().toStringUtf8())
                  .isEqualTo(
                      keys.stream().filter(k -> watcher.range().contains(bytes(k))).toList());
            }
            assertThat(changes.reads - reads).as("the first read loads all values").isOne();
          }
        });
  }

  /** The clock counts allocated bytes, so the longest turn does not depend on the machine. */
  @Test
  void overlappingWatchesAreServedInShortTurnsAndASlowClientLosesNothing() {
    onLoop(
        () -> {
          changes.clock = Allocation::soFar;
          IntStream.range(0, 500).forEach(i -> changes.put("k" + i, ""));
          Client client = new Client();
          IntStream.range(0, 1_000).forEach(i -> client.watch(of("a" + i, "z")));
          changes.answerAll();
          client.received.clear();
          client.isSlow = true;
          deleteRange("k", "l");

          changes.answerAll();
          assertThat(client.received)
              .as("responses that the client has not read")
              .hasSizeLessThan(30);
          assertThat(changes.largestTask).isLessThan(3 * WatchScheduler.SHARE_NANOS);

          while (!client.waiting.isEmpty()) {
            client.takeAll();
            changes.answerAll();
          }
          assertThat(client.received).hasSize(1_000).allMatch(each -> each.getEventsCount() == 500);
          assertThat(client.received).map(WatchResponse::getWatchId).doesNotHaveDuplicates();
          assertThat(changes.largestTask).isLessThan(3 * WatchScheduler.SHARE_NANOS);
        });
  }

  @Test
  void aClientWithManyLaggingWatchesDoesNotDelayAnotherClient() {
    onLoop(
        () -> {
          changes.clock = () -> 0;
          changes.put("k", "1");
          Client greedy = new Client();
          IntStream.range(0, 500).forEach(i -> greedy.watch(of("a" + i, "z").setStartRevision(1)));
          Client other = new Client();
          other.address = "127.0.0.2";
          other.watch(of("k", "").setStartRevision(1));
          while (other.events(0).isEmpty()) {
            assertThat(changes.answerNext()).isTrue();
          }

          assertThat(greedy.received)
              .filteredOn(each -> each.getEventsCount() > 0)
              .hasSizeLessThan(10);
        });
  }

  /** The clock stands still, so only the end of a surge can release a watch. */
  private List<Client> returnInASurge(int agents) {
    changes.clock = () -> 0;
    IntStream.range(0, agents).forEach(i -> changes.put("agents/" + i, "here"));
    changes.put("k", "1");
    changes.isSurging = true;
    List<Client> fleet = new ArrayList<>();
    for (int i = agents; i > 0; i--) {
      fleet.add(new Client());
      fleet.getLast().watch(of("k", "").setStartRevision(i));
      answerSome();
    }
    return fleet;
  }

  /** Waiting watches always have a timer pending. */
  private void answerSome() {
    IntStream.range(0, 20).forEach(_ -> changes.answerNext());
  }

  @Test
  void theWatchesOfAReturningFleetCatchUpAfterItAndTogether() {
    onLoop(
        () -> {
          List<Client> fleet = returnInASurge(100);
          fleet.removeLast().cancel(0);
          answerSome();
          assertThat(fleet).allMatch(each -> each.received.size() == 1, "only created");
          assertThat(dispatcher.deferred()).isEqualTo(99);

          changes.reads = 0;
          changes.isSurging = false;
          changes.answerAll();

          assertThat(fleet).allMatch(each -> each.events(0).size() == 1);
          assertThat(changes.reads).isLessThanOrEqualTo(2);
          assertThat(dispatcher.deferred()).isZero();
        });
  }

  @Test
  void aLastingSurgeStarvesNoWatchAndDelaysNoNewChange() {
    onLoop(
        () -> {
          Client returned = returnInASurge(1).getFirst();
          Client current = new Client();
          current.watch(of("k", ""));
          answerSome();
          changes.put("k", "2");
          answerSome();
          assertThat(current.events(0)).hasSize(1);
          assertThat(returned.events(0)).isEmpty();

          changes.clock = DeferredReplays.MAX_DELAY::toNanos;
          changes.answerAll();

          assertThat(returned.events(0)).hasSize(2);
        });
  }

  @Test
  void periodicProgressWaitsForASlowClientAndReachesEveryWatch() {
    onLoop(
        () -> {
          Client client = new Client();
          IntStream.range(0, 300)
              .forEach(i -> client.watch(of("a" + i, "").setProgressNotify(true)));
          changes.answerAll();
          client.received.clear();
          client.isSlow = true;
          for (int i = 0; i < 3; i++) {
            changes.progressTimer.run();
            changes.answerAll();
          }
          assertThat(client.received).hasSize(WatchDispatcher.WATCHES_PER_STEP);

          client.isSlow = false;
          client.takeAll();
          changes.answerAll();
          assertThat(client.received)
              .map(WatchResponse::getWatchId)
              .hasSize(300)
              .doesNotHaveDuplicates();
        });
  }

  @Test
  void progressNeverOvertakesADeliveryThatIsInterrupted() {
    for (int steps = 0; steps < 30; steps++) {
      int before = steps;
      onLoop(() -> new WatchDispatcherTest().askForProgressAfter(before));
    }
  }

  private void askForProgressAfter(int steps) {
    Client client = new Client();
    IntStream.range(0, 8).forEach(i -> client.watch(of("a" + i, "z").setProgressNotify(true)));
    changes.answerAll();
    client.received.clear();
    changes.put("k", "1");
    IntStream.range(0, steps).forEach(step -> changes.answerNext());
    changes.progressTimer.run();
    client.askForProgress();
    changes.answerAll();

    assertThat(client.received)
        .filteredOn(each -> each.getHeader().getRevision() == 2)
        .map(WatchResponse::getEventsCount)
        .startsWith(1, 1, 1, 1, 1, 1, 1, 1, 0);
  }

  @Test
  void aWatchFromACompactedRevisionIsCancelled() {
    onLoop(
        () -> {
          for (int i = 0; i < 5; i++) {
            changes.put("a", "" + i);
          }
          changes.apply(new Command.Compact(4));
          Client client = new Client();
          client.watch(of("a", "").setStartRevision(4));
          client.watch(of("a", "").setStartRevision(5));
          changes.answerAll();

          assertThat(client.received.get(0).getCreated()).isTrue();
          assertThat(client.received.get(1).getCanceled()).isTrue();
          assertThat(client.received.get(1).getCompactRevision()).isEqualTo(5);
          assertThat(client.events(1))
              .map(WatchDispatcherTest::text)
              .containsExactly("5 a=3", "6 a=4");
        });
  }

  @Test
  void progressIsReportedOnlyWhenEverythingWasSent() {
    onLoop(
        () -> {
          changes.put("a", "1");
          changes.put("a", "2");
          Client client = new Client();
          client.watch(of("a", "").setStartRevision(1));
          client.askForProgress();
          assertThat(client.received).isEmpty();
          changes.answerAll();
          client.askForProgress();
          changes.answerAll();

          WatchResponse progress = client.received.get(client.received.size() - 1);
          assertThat(progress.getWatchId()).isEqualTo(ServerWatchStream.ALL);
          assertThat(progress.getHeader().getRevision()).isEqualTo(3);
          assertThat(client.received.get(0).getHeader().getRevision()).isEqualTo(1);
          assertThat(client.events(0)).hasSize(2);
        });
  }

  @Test
  void progressIsAtLeastWhatTheClientHasWritten() {
    onLoop(
        () -> {
          Client client = new Client();
          client.watch(of("a", ""));
          changes.answerAll();
          changes.put("b", "1");
          client.askForProgress();
          changes.answerAll();

          WatchResponse progress = client.received.get(client.received.size() - 1);
          assertThat(progress.getWatchId()).isEqualTo(ServerWatchStream.ALL);
          assertThat(progress.getHeader().getRevision()).isEqualTo(2);
        });
  }

  @Test
  void aWatchFromAFutureRevisionGetsNoProgressBelowItsStart() {
    onLoop(
        () -> {
          Client client = new Client();
          client.watch(of("a", "").setStartRevision(4).setProgressNotify(true));
          for (int i = 0; i < 3; i++) {
            changes.put("b", "1");
            changes.answerAll();
            client.askForProgress();
            changes.answerAll();
            changes.progressTimer.run();
            changes.answerAll();
          }
          assertThat(client.received.stream().filter(answer -> !answer.getCreated()))
              .map(answer -> tuple(answer.getWatchId(), answer.getHeader().getRevision()))
              .containsExactly(tuple(ServerWatchStream.ALL, 4L), tuple(0L, 4L));
        });
  }

  @Test
  void progressIsNotReportedWhileAWatchCreatedAfterTheRequestIsBehind() {
    onLoop(
        () -> {
          changes.put("b", "1");
          Client client = new Client();
          client.watch(of("a", ""));
          changes.answerAll();
          changes.put("c", "1");
          client.askForProgress();
          client.isSlow = true;
          client.watch(of("b", "").setStartRevision(1));
          changes.answerAll();

          assertThat(client.received)
              .noneMatch(answer -> answer.getWatchId() == ServerWatchStream.ALL);
        });
  }

  @Test
  void aCancelledWatchGetsNothingMore() {
    onLoop(
        () -> {
          Client client = new Client();
          client.watch(of("a", "").setWatchId(7));
          client.watch(of("a", "").setWatchId(7));
          changes.answerAll();
          client.cancel(7);
          changes.put("a", "1");
          changes.answerAll();

          assertThat(client.received).hasSize(3);
          assertThat(client.received.get(1).getWatchId()).isEqualTo(ServerWatchStream.ALL);
          assertThat(client.received.get(1).getCancelReason()).contains("duplicate watch ID");
          assertThat(client.received.get(2).getCanceled()).isTrue();
          assertThat(client.received.get(2).getHeader().getRevision()).isEqualTo(2);
        });
  }

  /** Clients slow down at random, reads complete late, and the replica is sometimes unavailable. */
  @Test
  void noEventIsLostOrDuplicatedUnderRandomDelays() {
    LongStream.rangeClosed(1, 50)
        .forEach(seed -> onLoop(() -> new WatchDispatcherTest().run(seed)));
  }

  private void run(long seed) {
    Random random = new Random(seed);
    List<Client> clients = new ArrayList<>();
    List<Long> starts = new ArrayList<>();
    for (int step = 0; step < 150; step++) {
      switch (random.nextInt(8)) {
        case 0 -> {
          if (clients.size() < 12) {
            Client client = new Client();
            long start = 1 + random.nextInt((int) changes.revision() + 3);
            changes.isAway = false;
            client.watch(of("k", random.nextBoolean() ? "l" : "k5").setStartRevision(start));
            changes.answerAll();
            clients.add(client);
            starts.add(start);
          }
        }
        case 1 -> clients.forEach(client -> client.isSlow = random.nextInt(3) == 0);
        case 2 -> clients.forEach(Client::takeAll);
        case 3 -> changes.isAway = random.nextInt(4) == 0;
        case 4, 5 -> {
          for (int i = random.nextInt(10); i > 0; i--) {
            changes.put("k" + random.nextInt(10), "x".repeat(random.nextInt(2_000)));
          }
        }
        default -> changes.answerNext();
      }
    }
    changes.isAway = false;
    for (int i = 0; i < 100; i++) {
      clients.forEach(
          client -> {
            client.isSlow = false;
            client.takeAll();
          });
      changes.answerAll();
    }
    for (int i = 0; i < clients.size(); i++) {
      Client client = clients.get(i);
      Watcher watcher = client.stream.watchers().iterator().next();
      List<Long> expected = new ArrayList<>();
      for (long revision = Math.max(2, starts.get(i)); revision <= changes.revision(); revision++) {
        if (watcher.range().contains(changes.keyAt(revision))) {
          expected.add(revision);
        }
      }
      assertThat(client.events(0))
          .as("seed " + seed)
          .map(event -> event.getKv().getModRevision())
          .isEqualTo(expected);
      long complete = 0;
      for (WatchResponse answer : client.received) {
        for (Event event : answer.getEventsList()) {
          assertThat(event.getKv().getModRevision()).isGreaterThan(complete);
        }
        complete = answer.getHeader().getRevision();
      }
      client.stream.close();
    }
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }
}
