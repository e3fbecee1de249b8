package synod.benchmarks.capacity;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import synod.benchmarks.cluster.EtcdServers;
import synod.benchmarks.cluster.Retry;
import synod.benchmarks.cluster.Security;
import synod.benchmarks.cluster.Servers;
import synod.benchmarks.cluster.Servers.Member;
import synod.cli.http.Http;
import synod.cli.io.CancellableWaits;
import synod.cli.io.CommandFailedException;
import synod.node.config.Ports;
import synod.platform.concurrent.Causes;
import synod.storage.file.DurableFiles;

/**
 * The members of a capacity run, which are started with etcd's flags. The time that they need
 * depends on their data, so waits have no deadline and fail only if a member's process ends.
 */
final class LargeCluster implements AutoCloseable {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  /** The highest limit that a node accepts. It applies to digests and physical compactions. */
  private static final Duration LONGEST_REQUEST = Duration.ofHours(1);

  private static final int DIGEST_ATTEMPTS = 5;

  private final CapacityPlan plan;
  private final RunNotes notes;
  private final Path directory;
  private final EtcdServers servers;

  /** Prepares a cluster in a subdirectory of the run, with the ports that it had before, if any. */
  LargeCluster(CapacityPlan plan, RunNotes notes, String name) {
    this.plan = plan;
    this.notes = notes;
    directory = plan.directory().resolve(name);
    List<Ports> ports = new ArrayList<>();
    for (Ports free : Ports.free(plan.members())) {
      String member = name + ".m" + (ports.size() + 1);
      if (!notes.has(member + ".client-port")) {
        notes.set(member + ".peer-port", free.peer());
        notes.set(member + ".client-port", free.client());
      }
      ports.add(
          new Ports(
              (int) notes.number(member + ".peer-port"),
              (int) notes.number(member + ".client-port")));
    }
    servers =
        plan.isEtcd()
            ? new EtcdServers(directory, ports, plan.etcd(), etcdFlags(), Map.of(), Security.NONE)
            : new EtcdServers(
                directory,
                ports,
                plan.scripts().resolve("etcd"),
                List.of(),
                environment(),
                Security.NONE);
  }

  private List<String> etcdFlags() {
    return List.of("--quota-backend-bytes", Long.toString((8L << 30) + 4 * plan.data().bytes()));
  }

  private Map<String, String> environment() {
    String options =
        System.getenv().getOrDefault("SYNOD_JAVA_OPTS", "")
            + (" -Xmx" + (plan.heapBytes() >> 20) + "m")
            + (" -Dsynod.timing.request-timeout-max=" + LONGEST_REQUEST.toSeconds() + "s");
    // A restart must not include a build, even if the sources have changed meanwhile.
    return Map.of("SYNOD_JAVA_OPTS", options, "SYNOD_BUILD", "never");
  }

  Servers servers() {
    return servers;
  }

  /** Starts the members that are not running, and waits until all of them serve and vote. */
  void start() {
    servers.launch();
    for (Member member : servers.members()) {
      awaitRead(member);
      await(
          member.name() + " to be ready",
          () ->
              Security.NONE
                  .http()
                  .get(member.url() + (plan.isEtcd() ? "/health" : "/health/ready"))
                  .isOk());
    }
  }

  /** Waits until a member answers a linearizable read, and returns the store's revision. */
  long awaitRead(Member member) {
    Map<String, String> request = Map.of("key", "AA==");
    return until(
            member.name() + " to answer a read",
            () ->
                Security.NONE
                    .http()
                    .ask(Http.request("POST", member.url() + "/v3/kv/range", request))
                    .requireOk()
                    .json())
        .at("/header/revision")
        .asLong();
  }

  Member leader() {
    return until("a leader", servers::findLeader);
  }

  /** Returns a member other than the leader, if there is one. */
  Member follower() {
    Member leader = leader();
    return servers.without(leader).stream().findFirst().orElse(leader);
  }

  void await(String what, Retry.Attempt<Boolean> condition) {
    until(what, () -> condition.run() ? Boolean.TRUE : null);
  }

  private <T> T until(String what, Retry.Attempt<T> attempt) {
    while (true) {
      String failure = "";
      try {
        T result = attempt.run();
        if (result != null) {
          return result;
        }
      } catch (IOException e) {
        failure = ": " + Causes.message(e);
      }
      requireRunning();
      notes.progress("waiting for " + what + failure);
      CancellableWaits.pause(POLL_INTERVAL);
    }
  }

  void requireRunning() {
    servers
        .problem()
        .ifPresent(
            problem -> {
              throw new CommandFailedException(problem + "; the logs are in " + directory);
            });
  }

  /** Returns the digest that all members have at the same slot, and fails if they differ. */
  String commonDigest() {
    for (int attempt = 0; attempt < DIGEST_ATTEMPTS; attempt++) {
      List<JsonNode> digests = digests();
      // Even an idle cluster chooses a slot now and then, possibly between two requests.
      if (digests.stream().map(digest -> digest.path("slot")).distinct().count() == 1) {
        if (digests.stream().distinct().count() > 1) {
          throw new CommandFailedException("THE REPLICAS DIFFER: " + digests);
        }
        return digests.get(0).toString();
      }
    }
    throw new CommandFailedException("the members never computed their digests at the same slot");
  }

  private List<JsonNode> digests() {
    servers.members().forEach(this::awaitRead);
    List<CompletableFuture<JsonNode>> asked = new ArrayList<>();
    for (Member member : servers.members()) {
      asked.add(
          CompletableFuture.supplyAsync(() -> digest(member), task -> new Thread(task).start()));
    }
    await("the digests", () -> asked.stream().allMatch(CompletableFuture::isDone));
    return asked.stream().map(CompletableFuture::join).toList();
  }

  private static JsonNode digest(Member member) {
    String url = Http.withTimeout(member.url() + "/v1/digest", LONGEST_REQUEST);
    try {
      return Security.NONE
          .http()
          .ask(Http.request(url).timeout(LONGEST_REQUEST))
          .requireOk()
          .json();
    } catch (IOException e) {
      throw new CompletionException(e);
    }
  }

  Path data(Member member) {
    return directory.resolve(member.name());
  }

  /** Kills a member if it is running, and deletes its data. Its log is kept. */
  void wipe(Member member) throws IOException {
    if (member.pid().isPresent()) {
      servers.kill(member);
    }
    DurableFiles.deleteTree(data(member));
  }

  void wipeAll() throws IOException {
    for (Member member : servers.members()) {
      wipe(member);
    }
  }

  /** The size of the largest data directory. A file with several links is counted once. */
  long diskBytes() throws IOException {
    long largest = 0;
    for (Member member : servers.members()) {
      Map<Object, Long> sizes = new HashMap<>();
      Files.walkFileTree(
          data(member),
          new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
              sizes.put(attributes.fileKey(), attributes.size());
              return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException deletedMeanwhile) {
              return FileVisitResult.CONTINUE;
            }
          });
      largest = Math.max(largest, sizes.values().stream().mapToLong(Long::longValue).sum());
    }
    return largest;
  }

  @Override
  public void close() {
    servers.close();
  }
}
