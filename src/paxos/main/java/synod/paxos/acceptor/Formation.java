package synod.paxos.acceptor;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import synod.paxos.Configuration;
import synod.paxos.Quorums;

/**
 * Forms a cluster from the configured acceptors, exactly once, and determines which of them may
 * vote.
 *
 * <p>An acceptor without data cannot know whether it is new or has lost its promises. A cluster
 * therefore forms only when <em>all</em> configured acceptors report that they have never run. The
 * founder (the first acceptor by name) generates a cluster ID and makes it durable, and the other
 * acceptors join durably. When all have joined, the founder becomes a member and announces it, and
 * the rest follow.
 *
 * <p>Consequently, no acceptor has voted while any acceptor can still join. An acceptor without
 * data that hears of a member must have been a member itself and has lost its data. It may not vote
 * until a later {@link Configuration} names its current disk. A majority would not be enough: an
 * acceptor that has lost its data and an acceptor that has never run would form a second cluster.
 *
 * <p>The founders must list the same acceptors and quorums. Every node stores that list, and a node
 * that finds a running cluster adopts it. Later edits of a node's configuration therefore cannot
 * change a quorum.
 *
 * <p>A node that was restored from a backup is also new, but has a state. All replicas must apply
 * the log to the same state, so only acceptors with the same state form a cluster, and a node with
 * a different state never joins it.
 *
 * <p>Not thread-safe. Each step is made durable before it is reported to other nodes.
 */
public final class Formation {
  /**
   * A node's membership status: whether it has joined a cluster, and whether its acceptor may vote.
   */
  public enum Standing {
    /** The node belongs to no cluster, because it has never run or has lost its data. */
    UNFORMED,
    /** The founder has generated the cluster ID and is waiting for all acceptors to join. */
    FORMING,
    /** An acceptor that has joined and is waiting for the founder to confirm the cluster. */
    JOINED,
    /** An acceptor that may vote. */
    MEMBER,
    /**
     * An acceptor that has lost its data. Its node still learns chosen values, but does not vote or
     * campaign.
     */
    DATA_LOST,
    /** A node that runs no acceptor and knows which cluster it belongs to. */
    LEARNER;

    /** Whether a node with this status has completed cluster formation. */
    public boolean isFormed() {
      return this == MEMBER || this == DATA_LOST || this == LEARNER;
    }

    /** The name of this status on disk and in messages, which must never change. */
    public String code() {
      return this == DATA_LOST ? "FORGOTTEN" : name();
    }

    /**
     * Returns the status with the given {@link #code}.
     *
     * @throws IllegalArgumentException if there is none
     */
    public static Standing ofCode(String code) {
      for (Standing standing : values()) {
        if (standing.code().equals(code)) {
          return standing;
        }
      }
      throw new IllegalArgumentException("unknown standing: " + code);
    }
  }

  /**
   * The formation status that a node reports to its peers.
   *
   * @param clusterId null while the node is {@link Standing#UNFORMED}
   * @param restoredFrom the name of the snapshot that the node was restored from; empty if it
   *     started without data
   * @param founders the acceptors that form or have formed the cluster, by {@link Quorums#encode};
   *     empty if they are not known
   */
  public record Report(
      Standing standing, @Nullable String clusterId, String restoredFrom, String founders) {
    public Report {
      Objects.requireNonNull(restoredFrom, "restoredFrom");
      Objects.requireNonNull(founders, "founders");
    }

    /** Creates a report that names no founders. */
    public Report(Standing standing, @Nullable String clusterId, String restoredFrom) {
      this(standing, clusterId, restoredFrom, "");
    }

    /** Creates the report of a node that started without data. */
    public Report(Standing standing, @Nullable String clusterId) {
      this(standing, clusterId, "");
    }

    /** Returns this report with another status. */
    public Report as(Standing next) {
      return new Report(next, clusterId, restoredFrom, founders);
    }
  }

  private final String node;
  private final SortedSet<String> acceptors;
  private Report self;

  /** The latest report of each configured node. */
  private final Map<String, Report> heard = new HashMap<>();

  /**
   * @param self this node's persisted formation status
   */
  public Formation(String node, SortedSet<String> acceptors, Report self) {
    this.node = node;
    this.acceptors = acceptors;
    this.self = self;
  }

  public Report self() {
    return self;
  }

  /** Handles another node's report. */
  public void heard(String from, Report report) {
    heard.put(from, report);
  }

  /**
   * Returns the next formation step, if any. The caller persists the step and then calls {@link
   * #advanced}.
   *
   * @param newClusterId generates a new random ID
   */
  public Optional<Report> next(Supplier<String> newClusterId) {
    return switch (self.standing()) {
      case UNFORMED -> fromUnformed(newClusterId);
      case FORMING ->
          step(
              everyOther(report -> isOf(report, Standing.JOINED)),
              Standing.MEMBER,
              self.clusterId());
      case JOINED ->
          step(
              heard.values().stream().anyMatch(report -> isOf(report, Standing.MEMBER)),
              Standing.MEMBER,
              self.clusterId());
      case MEMBER, DATA_LOST, LEARNER -> Optional.empty();
    };
  }

  private Optional<Report> fromUnformed(Supplier<String> newClusterId) {
    Optional<Report> member =
        heard.values().stream().filter(report -> report.standing() == Standing.MEMBER).findAny();
    if (member.isPresent()) {
      if (!self.restoredFrom().isEmpty() && !isOfSameOrigin(member.get())) {
        return Optional.empty();
      }
      String founders = member.get().founders();
      boolean isFounder =
          (founders.isEmpty() ? acceptors : Quorums.decode(founders).acceptors()).contains(node);
      Standing standing = isFounder ? Standing.DATA_LOST : Standing.LEARNER;
      return Optional.of(
          new Report(standing, member.get().clusterId(), self.restoredFrom(), founders));
    }
    if (node.equals(acceptors.first())) {
      boolean allNew =
          everyOther(report -> report.standing() == Standing.UNFORMED && mayFormWith(report));
      return allNew ? step(true, Standing.FORMING, newClusterId.get()) : Optional.empty();
    }
    Report founder = heard.get(acceptors.first());
    return acceptors.contains(node)
            && founder != null
            && founder.standing() == Standing.FORMING
            && mayFormWith(founder)
        ? step(true, Standing.JOINED, founder.clusterId())
        : Optional.empty();
  }

  /** Records that a formation step has been persisted. */
  public void advanced(Report step) {
    self = step;
  }

  /**
   * Describes what cluster formation is waiting for and what the operator can do; empty if
   * formation is complete.
   */
  public String waitingFor() {
    if (self.standing().isFormed()) {
      return "";
    }
    List<String> others =
        heard.entrySet().stream()
            .filter(entry -> !isOfSameOrigin(entry.getValue()))
            .map(entry -> entry.getKey() + " " + origin(entry.getValue()))
            .sorted()
            .toList();
    if (!others.isEmpty()) {
      boolean hasFormed =
          heard.values().stream()
              .anyMatch(report -> report.standing().isFormed() && !isOfSameOrigin(report));
      return text(
          "this node %s, but %s; %s",
          origin(self),
          String.join(", ", others),
          hasFormed
              ? "their cluster is running, and restoring them would discard its newer writes."
                  + " A single node needs no backup: start it with an empty data directory"
              : "restore all nodes from the same backup");
    }
    if (!acceptors.contains(node)) {
      return text("waiting for one of %s to report the cluster", others(name -> true));
    }
    String differing = others(name -> hasReported(name, report -> !mayFormWith(report)));
    if (!differing.isEmpty()) {
      return text(
          "the acceptors or quorums in the configuration of %s differ from those of this node. All"
              + " nodes of a new cluster need the same list",
          differing);
    }
    String unheard = others(name -> !heard.containsKey(name));
    if (!unheard.isEmpty()) {
      return text(
          "waiting for %1$s. A new cluster needs all of its initial members, not only a majority."
              + " Start %1$s; docs/operations.md says what to do if that is impossible",
          unheard);
    }
    if (!node.equals(acceptors.first())) {
      return text("waiting for %1$s to form the cluster; see the log of %1$s", acceptors.first());
    }
    return self.standing() == Standing.FORMING
        ? text(
            "waiting for %1$s to join; check that %1$s can still reach this node",
            others(name -> !hasReported(name, report -> isOf(report, Standing.JOINED))))
        : text(
            "this node has no data, but formation had already begun on %s; restore its data directory",
            others(name -> !hasReported(name, report -> report.clusterId() == null)));
  }

  private static String text(String format, Object... arguments) {
    return String.format(Locale.ROOT, format, arguments);
  }

  /** Returns the names of the other acceptors that meet the condition, separated by commas. */
  private String others(Predicate<String> condition) {
    return acceptors.stream()
        .filter(name -> !name.equals(node) && condition.test(name))
        .collect(Collectors.joining(", "));
  }

  private static String origin(Report report) {
    return report.restoredFrom().isEmpty()
        ? "started empty"
        : "was restored from " + report.restoredFrom();
  }

  private boolean isOfSameOrigin(Report report) {
    return self.restoredFrom().equals(report.restoredFrom());
  }

  private boolean mayFormWith(Report report) {
    return isOfSameOrigin(report) && self.founders().equals(report.founders());
  }

  private boolean everyOther(Predicate<Report> condition) {
    return acceptors.stream().allMatch(name -> name.equals(node) || hasReported(name, condition));
  }

  private boolean hasReported(String name, Predicate<Report> condition) {
    Report report = heard.get(name);
    return report != null && condition.test(report);
  }

  private boolean isOf(Report report, Standing standing) {
    return report.standing() == standing && Objects.equals(self.clusterId(), report.clusterId());
  }

  private Optional<Report> step(boolean taken, Standing standing, @Nullable String clusterId) {
    return taken
        ? Optional.of(new Report(standing, clusterId, self.restoredFrom(), self.founders()))
        : Optional.empty();
  }
}
