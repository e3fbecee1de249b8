package synod.admin.etcd;

import static synod.access.users.Requirement.ADMIN;
import static synod.access.users.Requirement.CHANGE_USERS;
import static synod.access.users.Requirement.DISCOVER;
import static synod.access.users.Requirement.INSPECT;
import static synod.access.users.Requirement.NONE;

import com.google.protobuf.Message;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import synod.api.etcd.rpc.MethodTable;
import synod.api.etcd.rpc.RpcResponder;
import synod.etcd.messages.AuthDisableRequest;
import synod.etcd.messages.AuthEnableRequest;
import synod.etcd.messages.AuthEnableResponse;
import synod.etcd.messages.AuthRoleAddRequest;
import synod.etcd.messages.AuthRoleDeleteRequest;
import synod.etcd.messages.AuthRoleGetRequest;
import synod.etcd.messages.AuthRoleGrantPermissionRequest;
import synod.etcd.messages.AuthRoleListRequest;
import synod.etcd.messages.AuthRoleRevokePermissionRequest;
import synod.etcd.messages.AuthStatusRequest;
import synod.etcd.messages.AuthUserAddRequest;
import synod.etcd.messages.AuthUserChangePasswordRequest;
import synod.etcd.messages.AuthUserDeleteRequest;
import synod.etcd.messages.AuthUserGetRequest;
import synod.etcd.messages.AuthUserGrantRoleRequest;
import synod.etcd.messages.AuthUserListRequest;
import synod.etcd.messages.AuthUserRevokeRoleRequest;
import synod.etcd.messages.AuthenticateRequest;
import synod.etcd.messages.ResponseHeader;

/** Lists the methods of the Auth service. */
public final class AuthMethods {
  private final MethodTable table;
  private final AuthService auth;

  private AuthMethods(MethodTable table, AuthService auth) {
    this.table = table;
    this.auth = auth;
  }

  public static void addTo(MethodTable table, AuthService auth) {
    table.unary(
        "auth/authenticate", AuthenticateRequest.getDefaultInstance(), NONE, auth::authenticate);
    table.unary("auth/status", AuthStatusRequest.getDefaultInstance(), INSPECT, auth::status);
    table.large("auth/user/get", AuthUserGetRequest.getDefaultInstance(), DISCOVER, auth::user);
    table.large("auth/user/list", AuthUserListRequest.getDefaultInstance(), ADMIN, auth::users);
    table.large("auth/role/get", AuthRoleGetRequest.getDefaultInstance(), DISCOVER, auth::role);
    table.large("auth/role/list", AuthRoleListRequest.getDefaultInstance(), ADMIN, auth::roles);
    new AuthMethods(table, auth).addChanges();
  }

  private void addChanges() {
    change("auth/enable", AuthEnableRequest.getDefaultInstance(), auth::enable);
    edit(
        "auth/disable",
        AuthDisableRequest.getDefaultInstance(),
        (request, draft) -> draft.disable());
    change("auth/user/add", AuthUserAddRequest.getDefaultInstance(), auth::addUser);
    edit(
        "auth/user/delete",
        AuthUserDeleteRequest.getDefaultInstance(),
        (request, draft) -> draft.deleteUser(request.getName()));
    change(
        "auth/user/changepw",
        AuthUserChangePasswordRequest.getDefaultInstance(),
        auth::setPassword);
    edit(
        "auth/user/grant",
        AuthUserGrantRoleRequest.getDefaultInstance(),
        (request, draft) -> draft.grantRole(request.getUser(), request.getRole()));
    edit(
        "auth/user/revoke",
        AuthUserRevokeRoleRequest.getDefaultInstance(),
        (request, draft) -> draft.revokeRole(request.getName(), request.getRole()));
    edit(
        "auth/role/add",
        AuthRoleAddRequest.getDefaultInstance(),
        (request, draft) -> draft.addRole(request.getName()));
    edit(
        "auth/role/delete",
        AuthRoleDeleteRequest.getDefaultInstance(),
        (request, draft) -> draft.deleteRole(request.getRole()));
    change("auth/role/grant", AuthRoleGrantPermissionRequest.getDefaultInstance(), auth::grant);
    edit(
        "auth/role/revoke",
        AuthRoleRevokePermissionRequest.getDefaultInstance(),
        (request, draft) ->
            draft.revoke(
                request.getRole(), AuthService.range(request.getKey(), request.getRangeEnd())));
  }

  /** Adds an RPC method whose handler only edits a draft of the users and roles. */
  private <Q extends Message> void edit(String path, Q example, BiConsumer<Q, AuthDraft> edit) {
    change(
        path, example, (request, call) -> auth.change(call, draft -> edit.accept(request, draft)));
  }

  /**
   * Adds a method that changes users or roles. All such methods respond with only a header, so
   * their responses have the same encoding and can share one message type.
   */
  private <Q extends Message> void change(
      String path,
      Q example,
      BiFunction<Q, RpcResponder<?>, CompletionStage<ResponseHeader>> change) {
    table.unary(
        path, example, CHANGE_USERS, change.andThen(done -> done.thenApply(AuthMethods::response)));
  }

  private static AuthEnableResponse response(ResponseHeader header) {
    return AuthEnableResponse.newBuilder().setHeader(header).build();
  }
}
