package synod.cli.member;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import synod.cli.io.Table;
import synod.cli.remote.StoreCommand;
import synod.http.live.StatusJson.QuorumsJson;

@Command(
    name = "list",
    description = "List the members with their kind, their state and their replication lag.")
final class ListMembers extends StoreCommand {
  @Override
  public int run() {
    MemberList members = MemberList.read(access().nodes(), timeout());
    List<List<String>> lines = new ArrayList<>();
    lines.add(List.of("NODE", "HOST", "PEER PORT", "CLIENT PORT", "KIND", "VOTE", "STATE"));
    for (MemberEntry member : members.all()) {
      lines.add(
          List.of(
              member.name(),
              member.host(),
              Integer.toString(member.json().peerPort()),
              member.hasClientPorts() ? Integer.toString(member.json().clientPort()) : "-",
              member.kind().label(),
              member.hasVote() ? "yes" : "no",
              member.state()));
    }
    return print(members.json(), Table.render(lines) + System.lineSeparator() + summary(members));
  }

  private static String summary(MemberList members) {
    long up = members.all().stream().filter(MemberEntry::isVoting).count();
    long acceptors = members.all().stream().filter(MemberEntry::hasVote).count();
    QuorumsJson quorums = requireNonNull(members.body().quorums());
    long needed = Math.max(quorums.phase1(), quorums.phase2());
    String tolerance =
        up < needed
            ? needed + " are needed for writes to go on"
            : up == needed ? "one more failure stops writes" : up - needed + " may fail";
    return "epoch "
        + members.epoch()
        + ": "
        + up
        + " of "
        + acceptors
        + " acceptors vote; "
        + tolerance;
  }
}
