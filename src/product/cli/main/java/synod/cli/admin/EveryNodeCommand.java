package synod.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ExitCode;
import synod.cli.remote.CurrentMembers;
import synod.cli.remote.CurrentMembers.Target;
import synod.cli.remote.HttpAddress;
import synod.cli.remote.NodeAnswers;
import synod.cli.remote.NodeAnswers.NodeAnswer;
import synod.cli.remote.StoreCommand;

/** Base class of the commands that send the same request to several nodes. */
abstract class EveryNodeCommand extends StoreCommand {
  /**
   * Sends a request to the nodes that the user selected, or to all members by default.
   *
   * @param body the request body, or null for none
   * @param type the record of a successful answer
   */
  final <T extends Record> List<NodeAnswer<T>> askAll(
      String method, String target, @Nullable JsonNode body, Class<T> type) {
    List<Target> nodes = CurrentMembers.targets(access(), timeout());
    List<HttpAddress> usable =
        nodes.stream().filter(node -> node.problem().isEmpty()).map(Target::address).toList();
    List<NodeAnswer<T>> answers =
        new ArrayList<>(
            NodeAnswers.ask(access().nodes(), usable, timeout(), method, target, body, type));
    for (Target node : nodes) {
      node.problem().ifPresent(why -> answers.add(new NodeAnswer<>(node.address(), why)));
    }
    return answers;
  }

  /** Prints a line for each node that failed, and returns the exit code. */
  final int complain(List<? extends NodeAnswer<?>> answers) {
    int exitCode = ExitCode.OK;
    for (NodeAnswer<?> answer : answers) {
      if (!answer.isOk()) {
        exitCode = ExitCode.SOFTWARE;
        sayError(answer.node().name() + ": " + answer.problem());
      }
    }
    return exitCode;
  }
}
