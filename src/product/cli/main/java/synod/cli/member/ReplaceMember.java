package synod.cli.member;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;
import synod.cli.io.UsageException;
import synod.membership.Member;

@Command(
    name = "replace",
    description = {
      "Replace a running or failed node once the new node has caught up.",
      "Without NEW, readmit OLD after it has lost its disk. This is needed only with"
          + " synod.auto-join = off."
    })
final class ReplaceMember extends MemberChange {
  @Parameters(index = "0", paramLabel = "OLD", description = "The node to replace.")
  private String old;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "NEW",
      description = "The replacement; needs --host if it is not a member yet.")
  private @Nullable String successor;

  @Mixin private AddressOptions address;

  @Override
  public int run() {
    if (successor == null) {
      return done(admitDisk(), old + " votes with its current disk");
    } else if (successor.equals(old)) {
      throw new UsageException(
          "a node cannot replace itself: to readmit " + old + ", name it only once");
    }
    return replaceWith(successor);
  }

  private int replaceWith(String name) {
    MemberList members = members();
    if (members.find(old).isEmpty() && members.find(name).isPresent()) {
      return absent(members, old);
    }
    MemberEntry leaving = members.require(old);
    if (members.find(name).isEmpty()) {
      // A voter joins as a replica, so that one change can move the vote and keep the quorum sizes.
      boolean isVoter = leaving.kind() == Member.Kind.VOTER;
      members =
          add(name, isVoter ? MemberEntry.rolesOf(Member.Kind.REPLICA) : leaving.roles(), address);
      explain(members, name);
    }
    awaitVotes(members, List.of(name));
    return done(
        change(current -> swap(current, name)),
        "%s has taken the place of %s, which may be switched off".formatted(name, old));
  }

  private Optional<MemberRequest> swap(MemberList members, String name) {
    MemberEntry leaving = members.require(old);
    MemberEntry arriving = members.require(name);
    if (leaving.kind() == Member.Kind.VOTER && arriving.kind() == Member.Kind.REPLICA) {
      arriving = arriving.withRoles(leaving.roles());
    }
    return Optional.of(members.request().with(arriving).without(List.of(old)));
  }

  /**
   * Gives the member's vote to the disk that it reports, and waits until it reports that it votes.
   */
  private MemberList admitDisk() {
    change(
        members -> {
          MemberEntry member = members.require(old);
          if (!member.hasVote()) {
            throw new UsageException(old + " has no vote: use member promote");
          }
          return address.isEmpty()
              ? Optional.empty()
              : Optional.of(members.request().with(address.applyTo(member)));
        });
    while (true) {
      MemberList members = change(this::nameReportedDisk);
      MemberEntry member = members.require(old);
      if (member.isVoting()) {
        return members;
      }
      waitBecause(old + " has not reported yet that it votes (" + member.state() + ")");
    }
  }

  private Optional<MemberRequest> nameReportedDisk(MemberList members) {
    MemberEntry member = members.require(old);
    return member.otherDisk().map(disk -> members.request().withDisk(member, disk));
  }
}
