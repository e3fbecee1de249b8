package synod.cli.differential;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import synod.etcd.messages.WatchCreateRequest;
import synod.etcd.messages.WatchRequest;

/**
 * Opens one watch stream to each server, and runs random watches and writes. Servers may group
 * events into responses differently, so the streams are compared as one sequence of events per
 * watch.
 */
final class WatchRound {
  private WatchRound() {}

  /**
   * @param write performs the same random write on both servers
   */
  static void run(ServerPair servers, RandomRequests random, Runnable write) {
    StringBuilder text = new StringBuilder("watches after a compaction at " + servers.compacted);
    try (Transcript etcd = new Transcript(servers.etcd, servers);
        Transcript synod = new Transcript(servers.synod, servers)) {
      for (int watches = random.pick(1, 2, 4); watches > 0; watches--) {
        Message create = random.next(WatchCreateRequest.getDescriptor());
        text.append("; at %d {%s}".formatted(servers.revision, ServerPair.text(create)));
        etcd.create(create);
        synod.create(create);
        for (int writes = random.pick(0, 1, 3); writes > 0; writes--) {
          write.run();
        }
      }
      servers.compare(text + "; until " + servers.revision, etcd.finish(), synod.finish());
    }
  }

  /** The responses of one server, by watch ID. */
  private static final class Transcript implements AutoCloseable {
    private final ComparedServer.OpenCall call;
    private final ServerPair servers;
    private final boolean isEtcd;
    private final ObjectNode byWatch = Rpc.NODES.objectNode();

    /** The start revisions of the watches that have not ended. */
    private final Map<Long, Long> open = new HashMap<>();

    /** The start revision of the watch that is being created; null if there is none. */
    private Long creating;

    private long progress;
    private boolean hasEnded;

    Transcript(ComparedServer server, ServerPair servers) {
      this.servers = servers;
      isEtcd = server == servers.etcd;
      call = server.new OpenCall(Rpc.WATCH);
    }

    void create(Message create) {
      creating = Rpc.json(create).path("start_revision").asLong();
      Message.Builder request = DynamicMessage.newBuilder(WatchRequest.getDescriptor());
      request.setField(WatchRequest.getDescriptor().findFieldByName("create_request"), create);
      call.send(request.build().toByteArray());
      await(() -> creating == null && open.values().stream().noneMatch(this::isCompacted), false);
    }

    private boolean isCompacted(long start) {
      return start != 0 && start < servers.compacted;
    }

    /** Collects all events, checks progress notifications, and cancels the watches. */
    JsonNode finish() {
      for (long id : List.copyOf(open.keySet())) {
        if (open.get(id) > servers.revision) {
          // The server must not answer a progress request while any watch has a start revision in
          // the future.
          send("progress_request {}");
          cancel(id);
        }
      }
      await(() -> open.isEmpty() || progress >= servers.revision, true);
      byWatch.put("progress", progress);
      send("cancel_request { watch_id: 77 }");
      List.copyOf(open.keySet()).forEach(this::cancel);
      return byWatch;
    }

    private void cancel(long id) {
      send("cancel_request { watch_id: %d }", id);
      await(() -> !open.containsKey(id), false);
    }

    private void send(String format, Object... arguments) {
      call.send(Rpc.WATCH.request(format, arguments).toByteArray());
    }

    /**
     * Waits until a condition holds. Progress requests are repeated, because servers ignore them
     * while a watch is catching up.
     */
    private void await(BooleanSupplier isDone, boolean asksForProgress) {
      long deadline = System.nanoTime() + ComparedServer.TIMEOUT.toNanos();
      while (!hasEnded && !isDone.getAsBoolean()) {
        ObjectNode response = call.poll(Duration.ofMillis(10));
        if (response != null) {
          take(response);
        } else if (System.nanoTime() - deadline > 0) {
          take(Rpc.NODES.objectNode().put("code", "no response"));
        } else if (asksForProgress) {
          send("progress_request {}");
        }
      }
    }

    private void take(ObjectNode response) {
      long id = response.path("watch_id").asLong();
      long revision = ServerPair.revision(response);
      if (response.has("code")) {
        hasEnded = true;
        byWatch.set("status", response);
      } else if (response.has("events")) {
        response.get("events").forEach(event -> takeEvent(id, revision, (ObjectNode) event));
      } else if (response.has("created")) {
        takeCreated(id, response);
      } else if (!response.has("canceled")) {
        progress = revision;
        if (open.values().stream().anyMatch(start -> start > revision)) {
          byWatch.set("progress below a start revision", response);
        }
      } else if (open.remove(id) != null) {
        note(id, response);
        if (response.has("compact_revision")) {
          // Known difference "compacted-watch".
          response.withObject("/header").remove("revision");
          send("cancel_request { watch_id: %d }", id);
        }
      }
    }

    private void takeCreated(long id, ObjectNode response) {
      if (!response.has("canceled")) {
        open.put(id, creating);
        if (isEtcd && creating != 0 && creating <= servers.revision) {
          // Known difference "watch-created".
          response.withObject("/header").put("revision", "" + Math.max(1, creating - 1));
        }
      }
      creating = null;
      note(id, response);
    }

    private void takeEvent(long id, long revision, ObjectNode event) {
      long changed = event.path("kv").path("mod_revision").asLong();
      if (revision < changed || revision > servers.revision || changed <= progress) {
        event.put("misplaced in a response with the revision", revision);
      }
      if (changed == servers.compacted) {
        event.remove("prev_kv"); // Known difference "compacted-revision".
      }
      note(id, event);
    }

    private void note(long id, JsonNode entry) {
      byWatch.withArray("/watch " + id).add(entry);
    }

    @Override
    public void close() {
      call.close();
    }
  }
}
