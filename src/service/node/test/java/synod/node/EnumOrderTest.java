package synod.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import synod.membership.MemberState;
import synod.membership.NodeRecord;
import synod.model.internal.AccessControl;
import synod.model.internal.Selection;
import synod.model.internal.Transaction;
import synod.node.message.RelayMessage;
import synod.paxos.Role;

/**
 * Pins the enums that are stored or sent as their ordinals. If their constants were reordered,
 * another release would read the same bytes with another meaning. Add new constants at the end.
 */
class EnumOrderTest {
  @Test
  void enumsThatAreEncodedByOrdinalKeepTheirOrder() {
    assertOrder(Role.values(), "ACCEPTOR PROPOSER LEARNER GATEWAY");
    assertOrder(Selection.SortTarget.values(), "KEY VERSION CREATE_REVISION MOD_REVISION VALUE");
    assertOrder(Selection.Content.values(), "ALL KEYS COUNT");
    assertOrder(
        Transaction.CompareTarget.values(), "VERSION CREATE_REVISION MOD_REVISION VALUE LEASE");
    assertOrder(Transaction.Relation.values(), "EQUAL GREATER LESS NOT_EQUAL");
    assertOrder(AccessControl.Verdict.values(), "ALLOWED DENIED NO_USER OUTDATED");
    assertOrder(NodeRecord.Stage.values(), "EMPTY AGREED FORMED");
    assertOrder(
        MemberState.Kind.values(),
        "FORMING APPLYING CHECKING VOTING REPLICATING CATCHING_UP DAMAGED FENCED DIVERGED REMOVED");
    assertOrder(RelayMessage.Kind.values(), "WATCH REPORT REQUEST ANSWER");
  }

  private static void assertOrder(Enum<?>[] constants, String names) {
    assertThat(constants).extracting(Enum::name).containsExactly(names.split(" "));
  }
}
