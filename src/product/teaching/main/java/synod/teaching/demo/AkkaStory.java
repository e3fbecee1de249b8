package synod.teaching.demo;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import synod.admin.status.StatusJson;
import synod.cli.http.Http;
import synod.cli.io.CancellableWaits;
import synod.cli.io.CommandFailedException;
import synod.cli.local.LocalNode;
import synod.node.health.AkkaStatus;
import synod.teaching.demo.Screen.Tone;

/** Shows how the demo's nodes form an Akka cluster, and checks that their messages use it. */
final class AkkaStory {
  private static final Pattern SENT =
      Pattern.compile("(?m)^synod_peer_messages_total\\{.*route=\"(akka|channel)\".*} (\\S+)$");

  /** The number of Paxos messages that have taken each route. */
  record Sent(long akka, long channel) {
    /** Reads a node's metrics. */
    static Sent in(String metrics) {
      Sent sum = new Sent(0, 0);
      for (Matcher line = SENT.matcher(metrics); line.find(); ) {
        long count = (long) Double.parseDouble(line.group(2));
        sum = sum.plus(line.group(1).equals("akka") ? new Sent(count, 0) : new Sent(0, count));
      }
      return sum;
    }

    Sent plus(Sent other) {
      return new Sent(akka + other.akka, channel + other.channel);
    }

    /**
     * Describes the messages since an earlier count. A route lapses whenever a busy machine delays
     * it, so the share of the channel depends on the machine.
     *
     * @throws CommandFailedException if none of them has travelled through Akka
     */
    String since(Sent before) {
      long throughAkka = akka - before.akka;
      long all = throughAkka + channel - before.channel;
      String text =
          "%,d of the %,d Paxos messages since step 1 travelled through Akka"
              .formatted(throughAkka, all);
      if (throughAkka == 0) {
        throw new CommandFailedException(text + CancellableWaits.overloadRemark());
      }
      return text
          + (throughAkka < all ? ", and the rest over plain TCP, for lack of a route." : ".")
          + " Heartbeats and progress reports always use plain TCP, and are not counted.";
    }
  }

  private final List<LocalNode> nodes;
  private final Stage stage;
  private final Http http = new Http(Stage.TIMEOUT);
  private Sent atStart = new Sent(0, 0);

  AkkaStory(List<LocalNode> nodes, Stage stage) {
    this.nodes = nodes;
    this.stage = stage;
  }

  /** Waits until every node has found the inboxes of all other nodes. */
  void join() throws IOException {
    Map<String, StatusJson.Transport> transports = new TreeMap<>();
    for (LocalNode node : nodes) {
      stage.await(
          node.name() + "'s routes through Akka",
          () -> {
            Optional<StatusJson.Transport> joined =
                node.status().map(StatusJson::transport).filter(this::hasJoined);
            joined.ifPresent(transport -> transports.put(node.name(), transport));
            return joined.isPresent();
          });
    }
    Map<String, String> joiners = new TreeMap<>();
    transports.forEach(
        (name, transport) -> {
          List<String> seeds = transport.joinedThrough();
          if (seeds.contains(name)) {
            stage.say(Tone.PLAIN, "The seed node " + name + " founds the Akka cluster");
          } else {
            joiners.merge(String.join(" or ", seeds), name, (some, next) -> some + ", " + next);
          }
        });
    joiners.forEach(
        (seeds, names) ->
            stage.say(
                Tone.PLAIN,
                names + (names.contains(",") ? " join" : " joins") + " it through " + seeds));
    Map<String, AkkaStatus.Route> routes = requireNonNull(transports.get("n1")).routes();
    stage.say(
        Tone.PLAIN,
        "The nodes find each other through the Receptionist: n2's messages go to the actor "
            + requireNonNull(routes.get("n2")).inbox());
    atStart = sent();
  }

  private boolean hasJoined(StatusJson.Transport transport) {
    long throughAkka =
        transport.routes().values().stream().filter(AkkaStatus.Route::usesAkka).count();
    return !transport.joinedThrough().isEmpty() && throughAkka == nodes.size() - 1;
  }

  /** See {@link Sent#since}. The nodes must still be running. */
  String verdict() throws IOException {
    return sent().since(atStart);
  }

  private Sent sent() throws IOException {
    Sent sum = new Sent(0, 0);
    for (LocalNode node : nodes) {
      sum = sum.plus(Sent.in(http.get(node.url() + "/metrics").requireOk().text()));
    }
    return sum;
  }
}
