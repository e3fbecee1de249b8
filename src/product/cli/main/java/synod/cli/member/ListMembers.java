package synod.cli.member;

import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import synod.cli.io.StateNames;
import synod.cli.io.Table;
import synod.cli.remote.StoreCommand;
import synod.http.live.HealthJson;

@Command(
    name = "list",
    description = "List the members with their kind, their state and their replication lag.")
final class ListMembers extends StoreCommand {
  @Override
  public int run() {
    MemberList members = MemberList.read(access().nodes(), timeout());
    if (wantsJson()) {
      return print(members.json(), "");
    }
    // The list says who has the right to vote, but not whose acceptor is running.
    HealthJson health = ask("GET", "/v1/health").expect(HealthJson.class);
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
