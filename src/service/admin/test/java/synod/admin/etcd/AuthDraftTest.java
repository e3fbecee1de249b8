package synod.admin.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import synod.api.etcd.rpc.EtcdError;
import synod.model.KeyRange;
import synod.model.internal.AccessControl;
import synod.model.internal.AccessControl.Grant;

/** Checks the exact error messages, because clients match on them. */
class AuthDraftTest {
  private static final KeyRange KEY = KeyRange.of(new byte[] {'a'});

  private AccessControl access = AccessControl.NONE;

  private void change(Consumer<AuthDraft> change) {
    AuthDraft draft = new AuthDraft(access);
    change.accept(draft);
    access = draft.toAccess();
  }

  private void refuses(String text, Consumer<AuthDraft> change) {
    assertThatThrownBy(() -> change(change)).isInstanceOf(EtcdError.class).hasMessage(text);
  }

  @Test
  void missingAndDuplicateUsersAndRolesAreReported() {
    refuses("etcdserver: user name is empty", draft -> draft.addUser("", ""));
    refuses("etcdserver: role name is empty", draft -> draft.addRole(""));
    refuses("etcdserver: user name not found", draft -> draft.deleteUser("ann"));
    refuses("etcdserver: user name not found", draft -> draft.setPassword("ann", ""));
    refuses("etcdserver: role name not found", draft -> draft.deleteRole("app"));
    change(draft -> draft.addUser("ann", "hash"));
    change(draft -> draft.addRole("app"));
    refuses("etcdserver: user name already exists", draft -> draft.addUser("ann", ""));
    refuses("etcdserver: role name already exists", draft -> draft.addRole("app"));
    refuses("etcdserver: role name not found", draft -> draft.grantRole("ann", "other"));
    refuses("etcdserver: role is not granted to the user", draft -> draft.revokeRole("ann", "app"));
    refuses("etcdserver: permission is not granted to the role", draft -> draft.revoke("app", KEY));
  }

  @Test
  void rootKeepsItsRoleWhileUsersAreEnabled() {
    refuses("etcdserver: root user does not exist", draft -> draft.enable(new byte[1]));
    change(draft -> draft.addUser("root", "hash"));
    refuses("etcdserver: root user does not have root role", draft -> draft.enable(new byte[1]));
    change(draft -> draft.grantRole("root", "root"));
    change(draft -> draft.enable(new byte[1]));
    String refusal = "etcdserver: invalid auth management";
    refuses(refusal, draft -> draft.deleteUser("root"));
    refuses(refusal, draft -> draft.revokeRole("root", "root"));
    refuses(refusal, draft -> draft.deleteRole("root"));
    change(AuthDraft::disable);
    change(draft -> draft.deleteUser("root"));
    assertThat(access.revision()).isEqualTo(5);
  }

  @Test
  void aDeletedRoleIsRevokedFromItsUsers() {
    change(draft -> draft.addRole("app"));
    change(draft -> draft.addUser("ann", "hash"));
    change(draft -> draft.grantRole("ann", "app"));
    change(draft -> draft.deleteRole("app"));
    assertThat(access.users().get("ann").roles()).isEmpty();
  }

  @Test
  void aNewGrantOfARangeReplacesTheOld() {
    change(draft -> draft.addRole("app"));
    change(draft -> draft.grant("app", new Grant(KEY, true, true)));
    change(draft -> draft.grant("app", new Grant(KEY, true, false)));
    assertThat(access.roles().get("app").grants()).containsExactly(new Grant(KEY, true, false));
    change(draft -> draft.revoke("app", KEY));
    assertThat(access.roles().get("app").grants()).isEmpty();
  }
}
