package synod.cli.member;

import java.util.ArrayList;
import java.util.List;
import synod.admin.http.MembersHandler.MemberJson;

/**
 * The list of members that a command asks for. It names no disk except through {@link #withDisk},
 * so that it cannot undo a repair that has ended since the list was read.
 */
record MemberRequest(List<MemberJson> members) {
  /** Returns a request for the same members. */
  static MemberRequest of(List<MemberEntry> members) {
    return new MemberRequest(members.stream().map(member -> member.requested(null)).toList());
  }

  /** Replaces the member of the same name, or appends the member if there is none. */
  MemberRequest with(MemberEntry member) {
    return with(member.requested(null));
  }

  /** Gives a member's vote to a disk. */
  MemberRequest withDisk(MemberEntry member, String disk) {
    return with(member.requested(disk));
  }

  MemberRequest without(List<String> names) {
    return new MemberRequest(
        members.stream().filter(member -> !names.contains(member.name())).toList());
  }

  private MemberRequest with(MemberJson member) {
    List<MemberJson> changed = new ArrayList<>(members);
    int index = members.stream().map(MemberJson::name).toList().indexOf(member.name());
    if (index < 0) {
      changed.add(member);
    } else {
      changed.set(index, member);
    }
    return new MemberRequest(changed);
  }
}
