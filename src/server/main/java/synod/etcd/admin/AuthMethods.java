package synod.etcd.admin;

import com.google.protobuf.Message;
import synod.etcd.messages.AuthDisableRequest;
import synod.etcd.messages.AuthDisableResponse;
import synod.etcd.messages.AuthEnableRequest;
import synod.etcd.messages.AuthEnableResponse;
import synod.etcd.messages.AuthRoleAddRequest;
import synod.etcd.messages.AuthRoleAddResponse;
import synod.etcd.messages.AuthRoleDeleteRequest;
import synod.etcd.messages.AuthRoleDeleteResponse;
import synod.etcd.messages.AuthRoleGetRequest;
import synod.etcd.messages.AuthRoleGrantPermissionRequest;
import synod.etcd.messages.AuthRoleGrantPermissionResponse;
import synod.etcd.messages.AuthRoleListRequest;
import synod.etcd.messages.AuthRoleRevokePermissionRequest;
import synod.etcd.messages.AuthRoleRevokePermissionResponse;
import synod.etcd.messages.AuthStatusRequest;
import synod.etcd.messages.AuthUserAddRequest;
import synod.etcd.messages.AuthUserAddResponse;
import synod.etcd.messages.AuthUserChangePasswordRequest;
import synod.etcd.messages.AuthUserChangePasswordResponse;
import synod.etcd.messages.AuthUserDeleteRequest;
import synod.etcd.messages.AuthUserDeleteResponse;
import synod.etcd.messages.AuthUserGetRequest;
import synod.etcd.messages.AuthUserGrantRoleRequest;
import synod.etcd.messages.AuthUserGrantRoleResponse;
import synod.etcd.messages.AuthUserListRequest;
import synod.etcd.messages.AuthUserRevokeRoleRequest;
import synod.etcd.messages.AuthUserRevokeRoleResponse;
import synod.etcd.messages.AuthenticateRequest;
import synod.etcd.rpc.Method;
import synod.server.Requirement;

/** Registers the methods of the Auth service. */
public final class AuthMethods {
  /** Registers a method under its gRPC name and its JSON path. */
  public interface Table {
    void add(String name, String path, Method<?, ?> method);
  }

  private final Table table;

  private AuthMethods(Table table) {
    this.table = table;
  }

  public static void addTo(Table table, AuthService auth) {
    AuthMethods methods = new AuthMethods(table);
    methods.addOthers(auth);
    methods.addUsers(auth);
    methods.addRoles(auth);
  }

  /** Registers a method that changes users or roles. */
  private <Q extends Message, A extends Message> void add(
      String name, String path, Q example, Method.Single<Q, A> service) {
    add(name, path, example, Requirement.CHANGE_USERS, service);
  }

  private <Q extends Message, A extends Message> void add(
      String name, String path, Q example, Requirement needed, Method.Single<Q, A> service) {
    table.add(
        "etcdserverpb.Auth/" + name,
        "auth/" + path,
        Method.single(example, request -> needed, service));
  }

  private void addOthers(AuthService auth) {
    add(
        "Authenticate",
        "authenticate",
        AuthenticateRequest.getDefaultInstance(),
        Requirement.NONE,
        auth::authenticate);
    add(
        "AuthStatus",
        "status",
        AuthStatusRequest.getDefaultInstance(),
        Requirement.INSPECT,
        auth::status);
    add(
        "AuthEnable",
        "enable",
        AuthEnableRequest.getDefaultInstance(),
        (request, call) ->
            auth.enable(call, header -> AuthEnableResponse.newBuilder().setHeader(header).build()));
    add(
        "AuthDisable",
        "disable",
        AuthDisableRequest.getDefaultInstance(),
        (request, call) ->
            auth.change(
                call,
                AuthDraft::disable,
                header -> AuthDisableResponse.newBuilder().setHeader(header).build()));
  }

  private void addUsers(AuthService auth) {
    add(
        "UserAdd",
        "user/add",
        AuthUserAddRequest.getDefaultInstance(),
        (request, call) ->
            auth.addUser(
                request,
                call,
                header -> AuthUserAddResponse.newBuilder().setHeader(header).build()));
    add(
        "UserGet",
        "user/get",
        AuthUserGetRequest.getDefaultInstance(),
        Requirement.DISCOVER,
        auth::user);
    add(
        "UserList",
        "user/list",
        AuthUserListRequest.getDefaultInstance(),
        Requirement.ADMIN,
        auth::users);
    add(
        "UserDelete",
        "user/delete",
        AuthUserDeleteRequest.getDefaultInstance(),
        (request, call) ->
            auth.change(
                call,
                draft -> draft.deleteUser(request.getName()),
                header -> AuthUserDeleteResponse.newBuilder().setHeader(header).build()));
    add(
        "UserChangePassword",
        "user/changepw",
        AuthUserChangePasswordRequest.getDefaultInstance(),
        (request, call) ->
            auth.setPassword(
                request,
                call,
                header -> AuthUserChangePasswordResponse.newBuilder().setHeader(header).build()));
    add(
        "UserGrantRole",
        "user/grant",
        AuthUserGrantRoleRequest.getDefaultInstance(),
        (request, call) ->
            auth.change(
                call,
                draft -> draft.grantRole(request.getUser(), request.getRole()),
                header -> AuthUserGrantRoleResponse.newBuilder().setHeader(header).build()));
    add(
        "UserRevokeRole",
        "user/revoke",
        AuthUserRevokeRoleRequest.getDefaultInstance(),
        (request, call) ->
            auth.change(
                call,
                draft -> draft.revokeRole(request.getName(), request.getRole()),
                header -> AuthUserRevokeRoleResponse.newBuilder().setHeader(header).build()));
  }

  private void addRoles(AuthService auth) {
    add(
        "RoleAdd",
        "role/add",
        AuthRoleAddRequest.getDefaultInstance(),
        (request, call) ->
            auth.change(
                call,
                draft -> draft.addRole(request.getName()),
                header -> AuthRoleAddResponse.newBuilder().setHeader(header).build()));
    add(
        "RoleGet",
        "role/get",
        AuthRoleGetRequest.getDefaultInstance(),
        Requirement.DISCOVER,
        auth::role);
    add(
        "RoleList",
        "role/list",
        AuthRoleListRequest.getDefaultInstance(),
        Requirement.ADMIN,
        auth::roles);
    add(
        "RoleDelete",
        "role/delete",
        AuthRoleDeleteRequest.getDefaultInstance(),
        (request, call) ->
            auth.change(
                call,
                draft -> draft.deleteRole(request.getRole()),
                header -> AuthRoleDeleteResponse.newBuilder().setHeader(header).build()));
    add(
        "RoleGrantPermission",
        "role/grant",
        AuthRoleGrantPermissionRequest.getDefaultInstance(),
        (request, call) ->
            auth.grant(
                request,
                call,
                header -> AuthRoleGrantPermissionResponse.newBuilder().setHeader(header).build()));
    add(
        "RoleRevokePermission",
        "role/revoke",
        AuthRoleRevokePermissionRequest.getDefaultInstance(),
        (request, call) ->
            auth.change(
                call,
                draft ->
                    draft.revoke(
                        request.getRole(),
                        AuthService.range(request.getKey(), request.getRangeEnd())),
                header -> AuthRoleRevokePermissionResponse.newBuilder().setHeader(header).build()));
  }
}
