package synod.cli.member;

import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import synod.admin.status.HealthJson;
import synod.cli.io.StateNames;
import synod.cli.io.Table;
import synod.cli.remote.CurrentMembers;
import synod.cli.remote.HttpNodes;
import synod.cli.remote.StoreCommand;

@Command(
    name = "list",
    description = "List the members with their kind, their state and their replication lag.")
final class ListMembers extends StoreCommand {
  @Override
  public int run() {
    HttpNodes nodes = CurrentMembers.ofOneCluster(access(), this::say);
    MemberList members = MemberList.read(nodes, timeout());
    if (wantsJson()) {
      return print(members.json(), "");
    }
    // The list says who has the right to vote, but not whose acceptor is running.
    HealthJson health = nodes.sendAny("GET", "/v1/health", timeout()).expect(HealthJson.class);
    List<List<String>> lines = new ArrayList<>();
    lines.add(List.of("NODE", "HOST", "PEER PORT", "CLIENT PORT", "KIND", "HAS VOTE", "STATE"));
    for (MemberEntry member : members.all()) {
      lines.add(
          List.of(
              member.name(),
              member.host(),
              Integer.toString(member.json().peerPort()),
              member.hasClientPort() ? Integer.toString(member.json().clientPort()) : "-",
              member.kind().label(),
              member.hasVote() ? "yes" : "no",
              StateNames.of(health, member.name()) + member.remark()));
    }
    String summary = "This is epoch " + members.epoch() + ". " + health.summary();
    return print(members.json(), Table.render(lines) + System.lineSeparator() + summary);
  }
}
