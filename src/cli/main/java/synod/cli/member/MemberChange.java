package synod.cli.member;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import synod.cli.io.Durations;
import synod.cli.io.Http;
import synod.cli.io.HttpAnswer;
import synod.cli.io.UsageException;
import synod.cli.io.Waiting;
import synod.cli.remote.StoreCommand;
import synod.client.exception.RefusedException;
import synod.client.exception.UnknownOutcomeException;
import synod.model.Reason;

/** Base class of the commands that change the cluster's membership. */
abstract class MemberChange extends StoreCommand {
  private static final int CONFLICT = 409;
  private static final int UNKNOWN = 504;
  private static final Duration PAUSE = Duration.ofMillis(500);

  @Option(
      names = "--wait",
      order = 45,
      paramLabel = "TIME",
      defaultValue = "10m",
      converter = Durations.class,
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

  final MemberList members() {
    return MemberList.read(access().nodes(), timeout());
  }

  /** Submits an edited member list, retrying while the new members are not ready to vote. */
  final MemberList submit(MemberList members) {
    ObjectNode body = members.json().deepCopy().retain("members");
    body.path("members").forEach(member -> ((ObjectNode) member).remove("state"));
    if ((phase1 == null) != (phase2 == null)) {
      throw new UsageException("give both --phase1 and --phase2, or none for majorities");
    } else if (phase1 != null) {
      body.putObject("quorums").put("phase1", phase1).put("phase2", phase2);
    }
    while (true) {
      HttpAnswer answer = put(members.epoch(), body);
      if (answer.status() == UNKNOWN) {
        throw new UnknownOutcomeException(answer.problem());
      } else if (answer.status() != CONFLICT) {
        return new MemberList((ObjectNode) answer.expectOk().json());
      }
      waitBecause(answer.problem());
    }
  }

  private HttpAnswer put(long epoch, ObjectNode body) {
    return access()
        .nodes()
        .askAny(
            true,
            MemberList.TARGET,
            timeout(),
            url -> Http.request("PUT", url, body).header("If-Match", "\"" + epoch + "\""));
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
    Waiting.pause(PAUSE);
  }

  /** Adds a node as a learner, and prints how to start it. */
  final MemberList addLearner(MemberList members, String name, AddressOptions address) {
    if (!address.hasHost()) {
      throw new UsageException(name + " is not a member yet: give its address with --host");
    }
    address.applyTo(members.addLearner(name));
    MemberList changed = submit(members);
    explain(changed, name);
    return changed;
  }

  final void explain(MemberList members, String name) {
    say(
        name
            + " is a member. Start it with --join and the HOST:PORT of a member, or with this cluster.conf:");
    streams().line(members.clusterConf(name));
  }

  /** Prints the result of a change. */
  final int done(MemberList members, String what) {
    return print(members.json(), "epoch " + members.epoch() + ": " + what);
  }
}
