package synod.cli.member;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import synod.admin.http.MembersHandler.MembersJson;
import synod.admin.status.StatusJson.QuorumsJson;
import synod.cli.http.Http;
import synod.cli.http.HttpAnswer;
import synod.cli.io.CancellableWaits;
import synod.cli.io.DurationConverter;
import synod.cli.io.UsageException;
import synod.cli.remote.CurrentMembers;
import synod.cli.remote.HttpNodes;
import synod.cli.remote.StoreCommand;
import synod.client.exception.RefusedException;
import synod.model.Reason;

/** Base class of the commands that change the cluster's membership. */
abstract class MemberChange extends StoreCommand {
  private static final int CONFLICT = 409;
  private static final int LIST_HAS_CHANGED = 412;
  private static final Duration PAUSE = Duration.ofMillis(500);

  @Option(
      names = "--wait",
      order = 45,
      paramLabel = "TIME",
      defaultValue = "10m",
      converter = DurationConverter.class,
      description = "How long to wait for a new node to start and catch up (${DEFAULT-VALUE}).")
  private Duration maxWait;

  @Option(
      names = "--phase1",
      order = 46,
      paramLabel = "N",
      description = "Size of a phase-1 quorum (default: a majority).")
  private @Nullable Integer phase1;

  @Option(
      names = "--phase2",
      order = 47,
      paramLabel = "N",
      description = "Size of a phase-2 quorum (default: a majority).")
  private @Nullable Integer phase2;

  private final long began = System.nanoTime();

  /** The most recently printed reason for waiting. */
  private String said = "";

  private @Nullable HttpNodes nodes;

  final boolean hasQuorumSizes() {
    return phase1 != null || phase2 != null;
  }

  final MemberList members() {
    return MemberList.read(nodes(), timeout());
  }

  /** A change that is derived from the list of one cluster must not reach another cluster. */
  private HttpNodes nodes() {
    if (nodes == null) {
      nodes = CurrentMembers.ofOneCluster(access(), this::say);
    }
    return nodes;
  }

  /**
   * Makes a change, and returns the resulting members. Each attempt starts from the current list,
   * which the cluster also changes by itself when it gives a new member its vote.
   *
   * @param edit returns the request that changes a list; empty if the list needs no change
   */
  final MemberList change(Function<MemberList, Optional<MemberRequest>> edit) {
    if ((phase1 == null) != (phase2 == null)) {
      throw new UsageException("give both --phase1 and --phase2, or none for majorities");
    }
    QuorumsJson quorums = phase1 == null || phase2 == null ? null : new QuorumsJson(phase1, phase2);
    while (true) {
      MemberList members = members();
      MemberRequest request = edit.apply(members).orElse(null);
      if (request == null) {
        return members;
      }
      HttpAnswer answer =
          put(
              new MembersJson(
                  members.body().cluster(), members.epoch(), quorums, request.members()));
      if (answer.status() != CONFLICT && answer.status() != LIST_HAS_CHANGED) {
        return new MemberList(answer.expectWritten(MembersJson.class), answer.json());
      }
      waitBecause(answer.problem());
    }
  }

  /** Waits until the cluster has given their votes to the named members that are joining. */
  final MemberList awaitVotes(MemberList known, List<String> names) {
    for (MemberList members = known; ; members = members()) {
      Optional<MemberEntry> joining =
          names.stream().map(members::require).filter(MemberEntry::isJoining).findFirst();
      if (joining.isEmpty()) {
        return members;
      }
      waitBecause(
          joining.get().name()
              + " gets its vote once it runs and has caught up ("
              + joining.get().state()
              + "). If this lasts, \"synod health\" says why");
    }
  }

  private HttpAnswer put(MembersJson body) {
    return nodes()
        .askAny(
            true,
            MemberList.TARGET,
            timeout(),
            url -> Http.request("PUT", url, body).header("If-Match", "\"" + body.epoch() + "\""));
  }

  /**
   * Pauses before the next attempt.
   *
   * @throws RefusedException with {@code problem} as the reason, if the {@code --wait} timeout has
   *     elapsed
   */
  final void waitBecause(String problem) {
    if (System.nanoTime() - began > maxWait.toNanos()) {
      throw new RefusedException(Reason.INVALID, problem);
    }
    if (!problem.equals(said)) {
      said = problem;
      say("waiting: " + problem);
    }
    CancellableWaits.pause(PAUSE);
  }

  /** Adds a node unless it is a member already. */
  final MemberList add(String name, List<String> roles, AddressOptions address) {
    return change(
        members -> {
          if (members.find(name).isPresent()) {
            return Optional.empty();
          } else if (!address.hasHost()) {
            throw new UsageException(name + " is not a member yet: give its address with --host");
          }
          MemberEntry added = address.applyTo(members.newcomer(name, roles));
          return Optional.of(members.request().with(added));
        });
  }

  /**
   * Prints how to start a new member. With {@code --json}, standard output is left to the result.
   */
  final void explain(MemberList members, String name) {
    if (wantsJson()) {
      say(
          "To print the cluster.conf of "
              + name
              + ", run \"synod member add "
              + name
              + "\" without --json.");
      return;
    }
    say("Start " + name + " with this cluster.conf, or with these members in --initial-cluster:");
    streams().line(members.clusterConf(name, members()).stripTrailing());
    say(
        "Add the line of "
            + name
            + " to \"nodes\" in the cluster.conf of every other member too."
            + " A member that lists too few voters would start a second cluster after the loss of its disk,"
            + " so a new voter gets no vote while one does.");
  }

  /** Ends a command whose nodes have left already or are mistyped, which looks the same. */
  final int absent(MemberList members, String names) {
    say(
        "nothing was changed. Unless you are repeating this command, check the spelling of "
            + names);
    return done(members, "no member is named " + names);
  }

  /** Prints the result of a change. */
  final int done(MemberList members, String what) {
    return print(members.json(), "epoch " + members.epoch() + ": " + what);
  }
}
