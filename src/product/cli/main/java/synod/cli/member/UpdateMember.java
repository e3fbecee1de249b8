package synod.cli.member;

import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;
import synod.cli.io.UsageException;

@Command(name = "update", description = "Change a member's address.")
final class UpdateMember extends MemberChange {
  @Parameters(paramLabel = "NODE", description = "The node's name.")
  private String name;

  @Mixin private AddressOptions address;

  @Override
  public int run() {
    return done(change(this::move), name + " has its new address");
  }

  private Optional<MemberRequest> move(MemberList members) {
    MemberEntry member = members.require(name);
    if (address.isEmpty()) {
      throw new UsageException("update needs a new --host or port");
    }
    return Optional.of(members.request().with(address.applyTo(member)));
  }
}
