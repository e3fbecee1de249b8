package synod.membership.transcript;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import synod.membership.ChangeRequest;
import synod.membership.Members;
import synod.membership.NodeRecord;
import synod.paxos.script.CommandLine;
import synod.paxos.script.Output;
import synod.paxos.script.Script;
import synod.platform.text.Durations;

/**
 * Runs the commands of a {@link Script} against real membership cores. Time passes only in {@code
 * run} and {@code cluster}.
 *
 * <pre>
 * cluster NODE... [SETTING...]    start the nodes, let the first one lead, and write slot 1
 * start NODE... [SETTING...]      start processes; {@link NodeSettings} lists the settings
 * configure NODE... SETTING...    change the settings of running processes
 * crash NODE...                   end processes, which closes their connections
 * run DURATION                    let time pass, such as 100ms or 3s
 *
 * lead NODE                       make a node the leader whenever it has a quorum
 * write NODE                      let a leader choose a client's write
 *
 * cut NODE NODE...                silently drop all traffic between the first node and the others
 * heal                            undo all cuts
 * inject FAULT NODE...            begin a {@link Node.Fault}, such as full-disk
 * clear FAULT NODE...             end a fault
 * copy NODE...                    take a copy of each disk
 * roll-back NODE...               replace each disk with its copy
 * copy-files NODE...              replace the files of each disk with copies of them
 * wipe NODE...                    replace each disk with an empty one
 * restore NODE... backup=NAME [replaces=CLUSTER]
 *
 * bootstrap NODE                  the operator's commands
 * unfence NODE
 * poll NODE
 * change NODE [to=MEMBER,...] [quorums=PHASE1/PHASE2] [from=EPOCH] [disk=NAME:DISK]
 *             [unnamed=NAME] [timeout=DURATION]
 *
 * status NODE...                  print whether the node is ready, or its obstacle
 * view NODE...                    print what the core allows the node's roles
 * report NODE...                  print the latest report
 * messages NODE NODE              print the messages that may pass from the first node to the second
 * </pre>
 *
 * <p>Every change of the membership protocol needs a transcript:
 *
 * <ol>
 *   <li>Add a file below {@code src/core/membership/test/transcripts}. Write only the commands, and
 *       comments that say what must happen.
 *   <li>Record the output with {@code scripts/test -Dtest='*Transcript*' -Drewrite=true}. This
 *       rewrites all transcripts, and the quotation in docs/internals/membership.md. Do the same
 *       after an intended change of behavior.
 *   <li>Read every changed line in {@code git diff} against the comments and that page, because a
 *       recording accepts any behavior.
 * </ol>
 */
final class Transcript implements Script.Interpreter {
  private static final String TIMEOUT = "3s";

  private final Output output;
  private final Cluster cluster;

  Transcript(Output output) {
    this.output = output;
    cluster = new Cluster(output);
  }

  @Override
  public void execute(CommandLine command) {
    switch (command.name()) {
      case "cluster" -> form(command);
      case "start" -> start(command);
      case "configure" -> nodes(command).forEach(node -> node.configure(command));
      case "crash" -> nodes(command).forEach(cluster::crash);
      case "run" -> cluster.run(duration(command.word(0)));

      case "lead" -> cluster.paxos.nominate(node(command));
      case "write" -> cluster.write(node(command));

      case "cut" -> nodesAfterFirstWord(command).forEach(node(command)::cutOff);
      case "heal" -> cluster.heal();
      case "inject" -> nodesAfterFirstWord(command).forEach(node -> node.inject(fault(command)));
      case "clear" -> nodesAfterFirstWord(command).forEach(node -> node.clear(fault(command)));
      case "copy" -> nodes(command).forEach(node -> node.copy = node.disk);
      case "roll-back" -> nodes(command).forEach(node -> node.replaceDisk(node.copy));
      case "copy-files" -> nodes(command).forEach(Transcript::copyFiles);
      case "wipe" -> nodes(command).forEach(Node::wipe);
      case "restore" -> nodes(command).forEach(node -> restore(node, command));

      case "bootstrap" -> node(command).bootstrap(duration(TIMEOUT));
      case "unfence" -> unfence(node(command));
      case "poll" -> node(command).poll();
      case "change" -> change(node(command), command);

      case "status" -> nodes(command).forEach(node -> node.say(Descriptions.status(node.view())));
      case "view" -> nodes(command).forEach(node -> node.say(Descriptions.view(node)));
      case "report" -> nodes(command).forEach(node -> node.say(Descriptions.report(node.report)));
      case "messages" ->
          node(command).say(Descriptions.messages(node(command), cluster.node(command.word(1))));
      default -> throw new IllegalArgumentException("no such command: " + command.name());
    }
  }

  private static void copyFiles(Node node) {
    node.replaceDisk(node.disk.with(node.disk.stored().withCopy(true)));
  }

  private void form(CommandLine command) {
    Node first = node(command);
    output.muted(
        () -> {
          start(command);
          cluster.paxos.nominate(first);
          cluster.run(Duration.ofSeconds(1));
          cluster.write(first);
        });
    first.say("leads " + first.view().members().cluster());
  }

  private void start(CommandLine command) {
    for (Node node : nodes(command)) {
      node.start(command);
    }
  }

  private static void restore(Node node, CommandLine command) {
    String backup = command.option("backup").orElseThrow();
    node.replaceDisk(
        Disk.of(NodeRecord.restored(node.newDiskId(), backup, command.list("replaces"))));
  }

  private static void unfence(Node node) {
    node.replaceDisk(node.disk.with(node.disk.stored().ignoringClaim()));
  }

  private static void change(Node node, CommandLine command) {
    Members current = node.view().members();
    List<Integer> quorums =
        command.option("quorums").map(NodeSettings::sizes).orElse(List.of(0, 0));
    node.change(
        new ChangeRequest(
            command.option("from").map(Long::valueOf).orElseGet(() -> current.epoch()),
            command.option("to").map(NodeSettings::members).orElseGet(() -> current.nodes()),
            quorums.get(0),
            quorums.get(1),
            command
                .option("disk")
                .map(disk -> disk.split(":"))
                .map(disk -> Map.of(disk[0], disk[1]))
                .orElse(Map.of()),
            Set.copyOf(command.list("unnamed")),
            duration(command.option("timeout").orElse(TIMEOUT))));
  }

  private Node node(CommandLine command) {
    return cluster.node(command.word(0));
  }

  private List<Node> nodes(CommandLine command) {
    return command.words().stream().map(cluster::node).toList();
  }

  private List<Node> nodesAfterFirstWord(CommandLine command) {
    return command.words().stream().skip(1).map(cluster::node).toList();
  }

  private static Node.Fault fault(CommandLine command) {
    return Node.Fault.valueOf(command.word(0).replace('-', '_').toUpperCase(Locale.ROOT));
  }

  /** Parses a duration such as {@code 100ms} or {@code 2.5s}. */
  private static Duration duration(String text) {
    return Durations.parse(text)
        .orElseThrow(() -> new IllegalArgumentException(text + " is not a duration"));
  }
}
