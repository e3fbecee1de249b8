package synod.cli.member;

import picocli.CommandLine.Command;

/** {@code member}: shows and changes the members of the cluster. */
@Command(
    name = "member",
    mixinStandardHelpOptions = true,
    subcommands = {
      ListMembers.class,
      AddMember.class,
      PromoteMembers.class,
      ReplaceMember.class,
      RemoveMembers.class,
      UpdateMember.class
    },
    synopsisSubcommandLabel = "list|add|promote|replace|remove|update",
    description = {
      "Show and change the members of a running cluster.",
      "Each command may be repeated after a failure: completed steps are skipped."
    })
public final class MemberCommand {}
