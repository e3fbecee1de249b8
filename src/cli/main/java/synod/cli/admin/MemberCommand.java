package synod.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import synod.cli.io.CancelledException;
import synod.cli.io.Durations;
import synod.cli.io.HttpAnswer;
import synod.cli.io.Streams;
import synod.cli.io.Table;
import synod.cli.io.UsageException;
import synod.cli.remote.ClusterAccess;
import synod.cli.remote.HttpNodes;
import synod.cli.remote.StoreCommand;
import synod.client.exception.RefusedException;
import synod.client.exception.UnknownOutcomeException;
import synod.model.request.Outcome.Reason;
import synod.node.status.MemberStates;

/** {@code member}: shows and changes the members of the cluster. */
@Command(
    name = "member",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "list|add|promote|replace|remove|update",
    description = {
      "Show and change the members of a running cluster.",
      "Each command may be repeated after a failure: completed steps are skipped."
    })
public final class MemberCommand implements Runnable {
  private static final String TARGET = "/v1/members";
  private static final int CONFLICT = 409;
  private static final int UNKNOWN = 504;
  private static final Duration PAUSE = Duration.ofMillis(500);

  @Spec private CommandSpec spec;

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(), "Missing one of list, add, promote, replace, remove, update");
  }

  /** Base of the commands that change members. */
  abstract static class Change extends StoreCommand {
    @Option(
        names = "--wait",
        order = 55,
        paramLabel = "TIME",
        defaultValue = "10m",
        converter = Durations.class,
        description = "How long to wait for a new node to start and catch up (${DEFAULT-VALUE}).")
    private Duration maxWait;

    @Option(
        names = "--phase1",
        order = 56,
        paramLabel = "N",
        description = "Size of a phase-1 quorum, if it isn't a majority.")
    private Integer phase1;

    @Option(
        names = "--phase2",
        order = 57,
        paramLabel = "N",
        description = "Size of a phase-2 quorum, if it isn't a majority.")
    private Integer phase2;

    private final long began = System.nanoTime();

    /** The last reason for waiting that was printed. */
    private String said = "";

    Change(ClusterAccess access, Streams streams) {
      super(access, streams);
    }

    /** Submits the new member list, retrying while the new members are not ready to vote. */
    final ObjectNode replace(ObjectNode members) {
      ObjectNode body = members.deepCopy();
      body.retain("members");
      body.path("members").forEach(member -> ((ObjectNode) member).remove("state"));
      if (phase1 != null || phase2 != null) {
        if (phase1 == null || phase2 == null) {
          throw new UsageException("give both --phase1 and --phase2, or none for majorities");
        }
        body.putObject("quorums").put("phase1", phase1).put("phase2", phase2);
      }
      while (true) {
        HttpAnswer answer = put(members.path("epoch").asLong(), body);
        if (answer.status() == 200) {
          return (ObjectNode) answer.json();
        } else if (answer.status() == UNKNOWN) {
          throw new UnknownOutcomeException(answer.problem());
        } else if (answer.status() != CONFLICT) {
          throw new RefusedException(Reason.INVALID, answer.problem());
        }
        waitBecause(answer.problem());
      }
    }

    private HttpAnswer put(long epoch, ObjectNode body) {
      return access()
          .nodes()
          .askAny(
              true,
              timeout(),
              (node, limit) ->
                  HttpRequest.newBuilder(
                          node.uri("%s?timeout=%dms".formatted(TARGET, limit.toMillis())))
                      .header("Content-Type", "application/json")
                      .header("If-Match", "\"" + epoch + "\"")
                      .PUT(BodyPublishers.ofString(body.toString())));
    }

    /**
     * Pauses before the next attempt.
     *
     * @throws RefusedException with the problem, if {@code --wait} has elapsed
     */
    final void waitBecause(String problem) {
      if (System.nanoTime() - began > maxWait.toNanos()) {
        throw new RefusedException(Reason.INVALID, problem);
      }
      if (!problem.equals(said)) {
        said = problem;
        say("waiting: " + problem);
      }
      try {
        TimeUnit.NANOSECONDS.sleep(PAUSE.toNanos());
      } catch (InterruptedException e) {
        throw new CancelledException(e);
      }
    }

    /** Prints the result of a change. */
    final int done(ObjectNode members, String what) {
      streams()
          .line(
              wantsJson()
                  ? members.toString()
                  : "epoch %d: %s".formatted(members.path("epoch").asLong(), what));
      return ExitCode.OK;
    }
  }

  public static ObjectNode members(HttpNodes nodes, Duration timeout) {
    HttpAnswer answer =
        nodes.askAny(false, timeout, (node, limit) -> HttpRequest.newBuilder(node.uri(TARGET)));
    if (answer.status() != 200) {
      throw new RefusedException(
          answer.status() < 500 ? Reason.INVALID : Reason.UNAVAILABLE, answer.problem());
    }
    return (ObjectNode) answer.json();
  }

  private static Stream<ObjectNode> each(ObjectNode members) {
    return StreamSupport.stream(members.path("members").spliterator(), false)
        .map(ObjectNode.class::cast);
  }

  public static Optional<ObjectNode> find(ObjectNode members, String name) {
    return each(members).filter(member -> member.path("name").asText().equals(name)).findFirst();
  }

  private static ObjectNode require(ObjectNode members, String name) {
    return find(members, name)
        .orElseThrow(
            () ->
                new UsageException(
                    "%s is not a member: the members are %s"
                        .formatted(
                            name,
                            String.join(
                                ", ", each(members).map(m -> m.path("name").asText()).toList()))));
  }

  private static boolean votes(JsonNode member) {
    return StreamSupport.stream(member.path("roles").spliterator(), false)
        .anyMatch(role -> role.asText().equals("acceptor"));
  }

  /** Whether a member reports that it is voting and has not failed. */
  private static boolean isVoting(JsonNode member) {
    JsonNode state = member.path("state");
    return state.path("votes").asBoolean() && !state.path("failed").asBoolean();
  }

  private static String state(ObjectNode member) {
    JsonNode state = member.path("state");
    if (!state.isObject()) {
      return "no answer";
    } else if (votes(member) && !state.path("votes").asBoolean()) {
      return state.path("disk").equals(member.path("disk"))
          ? "up, but hasn't learned of its vote yet"
          : "without its vote: its disk isn't the one that has it, see member replace";
    } else if (state.path("failed").asBoolean()) {
      return "a role has stopped permanently; its /health/live says why";
    }
    long behind = state.path("slotsBehind").asLong();
    return behind == 0 ? "up" : "up, " + behind + " slots behind";
  }

  private static void giveRoles(ObjectNode member, String... roles) {
    ArrayNode all = member.putArray("roles");
    Stream.of(roles).forEach(all::add);
  }

  private static void giveVote(ObjectNode member) {
    giveRoles(member, "acceptor", "proposer", "learner", "gateway");
    member.putNull("disk");
  }

  private static void drop(ObjectNode members, String name) {
    Iterator<JsonNode> each = members.path("members").elements();
    while (each.hasNext()) {
      if (each.next().path("name").asText().equals(name)) {
        each.remove();
      }
    }
  }

  /**
   * Renders the cluster.conf for a new node. It gives every node all roles, so that any other
   * joining node can also start with this file and become a voter.
   */
  public static String clusterConf(ObjectNode members, String name) {
    StringBuilder nodes = new StringBuilder();
    each(members)
        .forEach(
            member ->
                nodes.append(
                    "    { name = %s, host = \"%s\", akka-port = %d, http-port = %d%s, roles = [acceptor, proposer, learner, gateway] }%n"
                        .formatted(
                            member.path("name").asText(),
                            member.path("host").asText(),
                            member.path("akkaPort").asInt(),
                            member.path("httpPort").asInt(),
                            // If the HTTP port is unknown, so is the etcd port; omit it.
                            member.path("httpPort").asInt() == 0
                                ? ""
                                : ", etcd-port = " + member.path("etcdPort").asInt())));
    List<String> acceptors =
        each(members).filter(MemberCommand::votes).map(m -> m.path("name").asText()).toList();
    return """
      # For %s, which joins a running cluster.
      synod.cluster {
        name = %s
        joins = "%s"
        nodes = [
      %s  ]
        acceptors = [%s]
        seed-nodes = [%s]
        quorum { phase1 = majority, phase2 = majority }
      }\
      """
        .formatted(
            name,
            members.path("cluster").asText(),
            members.path("joins").asText(),
            nodes,
            String.join(", ", acceptors),
            String.join(", ", acceptors.subList(0, Math.min(2, acceptors.size()))));
  }

  /** {@code member list}. */
  @Command(
      name = "list",
      sortOptions = false,
      description = "List the members, whether they vote, and how far each lags.")
  public static final class ListMembers extends StoreCommand {
    public ListMembers(ClusterAccess access, Streams streams) {
      super(access, streams);
    }

    @Override
    public int run() {
      ObjectNode members = members(access().nodes(), timeout());
      if (wantsJson()) {
        streams().line(members.toString());
        return ExitCode.OK;
      }
      List<List<String>> lines = new ArrayList<>();
      lines.add(List.of("NODE", "HOST", "AKKA", "HTTP", "VOTE", "STATE"));
      each(members)
          .forEach(
              member ->
                  lines.add(
                      List.of(
                          member.path("name").asText(),
                          member.path("host").asText(),
                          member.path("akkaPort").asText(),
                          member.path("httpPort").asText(),
                          votes(member) ? "yes" : "no",
                          state(member))));
      streams().line(Table.render(lines));
      streams().line(summary(members));
      return ExitCode.OK;
    }

    private static String summary(ObjectNode members) {
      long up = each(members).filter(MemberCommand::isVoting).count();
      long acceptors = each(members).filter(MemberCommand::votes).count();
      JsonNode quorums = members.path("quorums");
      long needed = Math.max(quorums.path("phase1").asLong(), quorums.path("phase2").asLong());
      return "epoch "
          + members.path("epoch").asLong()
          + ": "
          + MemberStates.tolerance(up, acceptors, needed);
    }
  }

  /** The address of a new node. */
  private static final class AddressOptions {
    @Option(names = "--host", paramLabel = "HOST", description = "The node's host name or address.")
    private String host;

    @Option(
        names = "--akka-port",
        paramLabel = "PORT",
        description = "Port for other nodes (same as the first member's).")
    private Integer akkaPort;

    @Option(
        names = "--http-port",
        paramLabel = "PORT",
        description = "Port for clients (same as the first member's).")
    private Integer httpPort;

    @Option(
        names = "--etcd-port",
        paramLabel = "PORT",
        description = "Port for etcd clients (same as the first member's).")
    private Integer etcdPort;

    private boolean isGiven() {
      return host != null || akkaPort != null || httpPort != null || etcdPort != null;
    }

    private void putInto(ObjectNode member) {
      put(member, "akkaPort", akkaPort);
      put(member, "httpPort", httpPort);
      put(member, "etcdPort", etcdPort);
      if (host != null) {
        member.put("host", host);
      }
    }

    private static void put(ObjectNode member, String field, Integer port) {
      if (port != null) {
        member.put(field, port);
      }
    }
  }

  /** Base of the commands that may add a new node. */
  abstract static class Adding extends Change {
    @Mixin private final AddressOptions address = new AddressOptions();

    Adding(ClusterAccess access, Streams streams) {
      super(access, streams);
    }

    /** Adds a node as a learner, unless it is already a member. */
    final ObjectNode addLearner(ObjectNode members, String name) {
      if (find(members, name).isPresent()) {
        return members;
      }
      if (address.host == null) {
        throw new UsageException(name + " is not a member yet: --host names its address");
      }
      ArrayNode list = (ArrayNode) members.path("members");
      ObjectNode member =
          each(members)
              .filter(known -> known.path("httpPort").asInt() != 0)
              .findFirst()
              .orElse((ObjectNode) list.get(0))
              .deepCopy();
      member.put("name", name);
      member.putNull("disk");
      address.putInto(member);
      giveRoles(member, "learner", "gateway");
      list.add(member);
      ObjectNode changed = replace(members);
      explain(changed, name);
      return changed;
    }

    final void explain(ObjectNode members, String name) {
      say(
          "%s is a member. Start it with --join and the HOST:PORT of a member, or with this cluster.conf:"
              .formatted(name));
      streams().line(clusterConf(members, name));
    }

    final boolean movesTo(ObjectNode member) {
      address.putInto(member);
      return address.isGiven();
    }
  }

  /** {@code member add}. */
  @Command(
      name = "add",
      sortOptions = false,
      description = {
        "Add a non-voting learner that serves clients, and print the cluster.conf to"
            + " start it with.",
        "member promote gives it a vote."
      })
  public static final class Add extends Adding {
    @Parameters(paramLabel = "NODE", description = "The new node's name.")
    private String name;

    public Add(ClusterAccess access, Streams streams) {
      super(access, streams);
    }

    @Override
    public int run() {
      ObjectNode members = members(access().nodes(), timeout());
      if (find(members, name).isPresent()) {
        explain(members, name);
      } else {
        addLearner(members, name);
      }
      return ExitCode.OK;
    }
  }

  /** {@code member promote}. */
  @Command(
      name = "promote",
      sortOptions = false,
      description = "Promote learners to voters in one change, once they have caught up.")
  public static final class Promote extends Change {
    @Parameters(arity = "1..*", paramLabel = "NODE", description = "The nodes' names.")
    private List<String> names;

    public Promote(ClusterAccess access, Streams streams) {
      super(access, streams);
    }

    @Override
    public int run() {
      ObjectNode members = members(access().nodes(), timeout());
      List<ObjectNode> learners =
          names.stream().map(name -> require(members, name)).filter(node -> !votes(node)).toList();
      String vote = String.join(", ", names) + (names.size() == 1 ? " votes" : " vote");
      if (learners.isEmpty()) {
        return done(members, vote + " already");
      }
      learners.forEach(MemberCommand::giveVote);
      return done(replace(members), vote);
    }
  }

  /** {@code member replace}. */
  @Command(
      name = "replace",
      sortOptions = false,
      description = {
        "Replace a node, which may be dead, with a new node once that has caught up.",
        "Without NEW, readmit OLD after it has lost its disk. It must run with"
            + " synod.storage.after-disk-loss = learn."
      })
  public static final class Replace extends Adding {
    @Parameters(index = "0", paramLabel = "OLD", description = "The node that leaves.")
    private String old;

    @Parameters(
        index = "1",
        arity = "0..1",
        paramLabel = "NEW",
        description = "The replacement; needs --host if it is not a member yet.")
    private String successor;

    public Replace(ClusterAccess access, Streams streams) {
      super(access, streams);
    }

    @Override
    public int run() {
      ObjectNode members = members(access().nodes(), timeout());
      if (successor == null) {
        return done(admitDisk(members), old + " votes with the disk that it has");
      }
      if (find(members, old).isEmpty()
          && find(members, successor).filter(MemberCommand::votes).isPresent()) {
        return done(members, successor + " has taken the place of " + old + " already");
      }
      boolean hadVote = votes(require(members, old));
      ObjectNode joined = addLearner(members, successor);
      drop(joined, old);
      if (hadVote) {
        giveVote(require(joined, successor));
      }
      return done(
          replace(joined),
          "%s has taken the place of %s, which may be switched off".formatted(successor, old));
    }

    /**
     * Waits until the node itself reports that it votes. A successful membership change is not
     * enough: a change made while the node is still starting registers the lost disk again.
     */
    private ObjectNode admitDisk(ObjectNode before) {
      if (!votes(require(before, old))) {
        throw new UsageException(old + " has no vote to get back: member promote gives it one");
      }
      if (movesTo(require(before, old))) {
        replace(before);
      }
      while (true) {
        ObjectNode members = members(access().nodes(), timeout());
        ObjectNode member = require(members, old);
        JsonNode state = member.path("state");
        if (isVoting(member)) {
          return members;
        } else if (state.isObject() && !state.path("disk").equals(member.path("disk"))) {
          member.putNull("disk");
          replace(members);
          waitBecause(old + " hasn't said yet that it votes");
        } else {
          waitBecause(old + ": " + state(member));
        }
      }
    }
  }

  /** {@code member remove}. */
  @Command(
      name = "remove",
      sortOptions = false,
      description = "Remove nodes in one change. The remaining nodes must have a quorum.")
  public static final class Remove extends Change {
    @Parameters(arity = "1..*", paramLabel = "NODE", description = "The nodes' names.")
    private List<String> names;

    public Remove(ClusterAccess access, Streams streams) {
      super(access, streams);
    }

    @Override
    public int run() {
      ObjectNode members = members(access().nodes(), timeout());
      String out = String.join(", ", names);
      if (names.stream().noneMatch(name -> find(members, name).isPresent())) {
        return done(members, "no member is named " + out);
      }
      names.forEach(name -> drop(members, name));
      return done(replace(members), out + " may be switched off");
    }
  }

  /** {@code member update}. */
  @Command(name = "update", sortOptions = false, description = "Change a member's address.")
  public static final class Update extends Adding {
    @Parameters(paramLabel = "NODE", description = "The node's name.")
    private String name;

    public Update(ClusterAccess access, Streams streams) {
      super(access, streams);
    }

    @Override
    public int run() {
      ObjectNode members = members(access().nodes(), timeout());
      if (!movesTo(require(members, name))) {
        throw new UsageException("update needs a new --host or port");
      }
      return done(replace(members), name + " has its new address");
    }
  }
}
