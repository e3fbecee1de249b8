package synod.cli.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.TypeConversionException;
import synod.cli.io.DurationConverter;
import synod.cli.io.JsonOutput;
import synod.cli.io.UsageException;
import synod.paxos.Role;
import synod.platform.concurrent.Causes;
import synod.platform.text.Durations;

/**
 * Parses the arguments of the chaos commands into request bodies: {@code acceptors every 5s},
 * {@code acceptor on n3 for 2s}.
 */
final class ChaosWords {

  private ChaosWords() {}

  /** Parses {@code [ROLES] [every TIME] [for TIME[..TIME]]}. The default role is the acceptor. */
  static ObjectNode schedule(List<String> words) {
    Set<Role> roles = EnumSet.noneOf(Role.class);
    ObjectNode body = JsonOutput.object();
    ArrayNode labels = body.putArray("roles");
    for (Iterator<String> rest = words.iterator(); rest.hasNext(); ) {
      String word = rest.next();
      switch (word) {
        case "every" -> body.put("meanTimeBetweenFailures", Durations.text(time(next(rest, word))));
        case "for" -> putDowntime(body, next(rest, word));
        case "all" -> roles.addAll(EnumSet.allOf(Role.class));
        default -> List.of(word.split(",")).forEach(name -> roles.add(role(name)));
      }
    }
    (roles.isEmpty() ? Set.of(Role.ACCEPTOR) : roles).forEach(role -> labels.add(role.label()));
    return body;
  }

  /** Whether the words name the leader, instead of a role and its node. */
  static boolean namesLeader(List<String> words) {
    return words.get(0).equals("leader");
  }

  /**
   * Parses {@code ROLE on NODE [for TIME]} or {@code leader [for TIME]}. The node's name is not
   * part of the body.
   */
  static ObjectNode kill(List<String> words) {
    boolean isLeader = namesLeader(words);
    int end = isLeader ? 1 : 3;
    boolean hasTime = words.size() == end + 2 && words.get(end).equals("for");
    if ((words.size() != end && !hasTime) || (!isLeader && !words.get(1).equals("on"))) {
      throw new UsageException(
          "expected ROLE on NODE [for TIME] or leader [for TIME], as in acceptor on n3 for 2s");
    }
    ObjectNode body =
        JsonOutput.object().put("role", (isLeader ? Role.PROPOSER : role(words.get(0))).label());
    return hasTime ? body.put("downtime", Durations.text(time(words.get(end + 1)))) : body;
  }

  /** Parses {@code ROLE on NODE}, and returns the role. */
  static Role restart(List<String> words) {
    if (words.size() != 3 || !words.get(1).equals("on")) {
      throw new UsageException("expected ROLE on NODE, as in acceptor on n3");
    }
    return role(words.get(0));
  }

  private static Role role(String name) {
    for (Role role : Role.values()) {
      if (name.equals(role.label()) || name.equals(role.label() + "s")) {
        return role;
      }
    }
    throw new UsageException(
        name
            + " is not a role: the roles are acceptor, proposer, learner, gateway"
            + (name.equalsIgnoreCase("all") ? ", all" : ""));
  }

  private static void putDowntime(ObjectNode body, String range) {
    String[] bounds = range.split("\\.\\.", 2);
    Duration min = time(bounds[0]);
    Duration max = time(bounds[bounds.length - 1]);
    if (min.compareTo(max) > 0) {
      throw new UsageException("the minimum downtime in " + range + " exceeds the maximum");
    }
    body.put("downtimeMin", Durations.text(min)).put("downtimeMax", Durations.text(max));
  }

  private static String next(Iterator<String> rest, String before) {
    if (!rest.hasNext()) {
      throw new UsageException("a time must follow '" + before + "'");
    }
    return rest.next();
  }

  private static Duration time(String text) {
    try {
      return new DurationConverter().convert(text);
    } catch (TypeConversionException e) {
      throw new UsageException(Causes.message(e));
    }
  }
}
