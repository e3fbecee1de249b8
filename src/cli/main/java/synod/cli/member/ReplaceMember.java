package synod.cli.member;

import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;
import synod.cli.io.UsageException;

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
    MemberList members = members();
    if (successor == null) {
      return done(admitDisk(members), old + " votes with its current disk");
    }
    Optional<MemberEntry> known = members.find(successor);
    if (members.find(old).isEmpty() && known.filter(MemberEntry::hasVote).isPresent()) {
      return done(members, successor + " has taken the place of " + old + " already");
    }
    boolean hadVote = members.require(old).hasVote();
    MemberList joined = known.isPresent() ? members : addLearner(members, successor, address);
    joined.remove(old);
    if (hadVote) {
      joined.require(successor).giveVote();
    }
    return done(
        submit(joined),
        "%s has taken the place of %s, which may be switched off".formatted(successor, old));
  }

  /**
   * Registers a member's new disk, and waits until the node itself reports that it is voting. A
   * successful membership change is not sufficient: if the node is still starting, the change
   * registers the old, lost disk instead of the new disk.
   */
  private MemberList admitDisk(MemberList before) {
    if (!before.require(old).hasVote()) {
      throw new UsageException(old + " is not a voter: use member promote");
    }
    if (address.applyTo(before.require(old))) {
      submit(before);
    }
    while (true) {
      MemberList members = members();
      MemberEntry member = members.require(old);
      if (member.isVoting()) {
        return members;
      } else if (member.hasOtherDisk()) {
        member.json().putNull("disk");
        submit(members);
        waitBecause(old + " has not reported yet that it votes");
      } else {
        waitBecause(old + ": " + member.state());
      }
    }
  }
}
