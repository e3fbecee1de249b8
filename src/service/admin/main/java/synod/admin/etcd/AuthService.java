package synod.admin.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import java.util.Base64;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import synod.access.LastSliceSink;
import synod.access.log.AuditLog;
import synod.access.read.Slices;
import synod.access.serving.SharedResources;
import synod.access.users.Authenticator;
import synod.access.users.Passwords;
import synod.api.etcd.kv.Conversion;
import synod.api.etcd.kv.EtcdErrorMapper;
import synod.api.etcd.kv.MemberIds;
import synod.api.etcd.rpc.CallHandler;
import synod.api.etcd.rpc.EtcdError;
import synod.api.etcd.rpc.Method.ReservedResponse;
import synod.api.etcd.rpc.RpcResponder;
import synod.etcd.messages.AuthEnableRequest;
import synod.etcd.messages.AuthRoleGetRequest;
import synod.etcd.messages.AuthRoleGetResponse;
import synod.etcd.messages.AuthRoleGrantPermissionRequest;
import synod.etcd.messages.AuthRoleListRequest;
import synod.etcd.messages.AuthRoleListResponse;
import synod.etcd.messages.AuthStatusRequest;
import synod.etcd.messages.AuthStatusResponse;
import synod.etcd.messages.AuthUserAddRequest;
import synod.etcd.messages.AuthUserChangePasswordRequest;
import synod.etcd.messages.AuthUserGetRequest;
import synod.etcd.messages.AuthUserGetResponse;
import synod.etcd.messages.AuthUserListRequest;
import synod.etcd.messages.AuthUserListResponse;
import synod.etcd.messages.AuthenticateRequest;
import synod.etcd.messages.AuthenticateResponse;
import synod.etcd.messages.Permission;
import synod.etcd.messages.ResponseHeader;
import synod.model.KeyRange;
import synod.model.internal.AccessControl;
import synod.model.internal.AccessControl.Grant;
import synod.model.internal.AccessControl.User;
import synod.model.internal.Command;
import synod.model.internal.Principal;
import synod.model.internal.Result;
import synod.model.request.Outcome;

/**
 * The Auth service, which manages users and roles. Only callers with full access may change users
 * or roles. Confined to the event loop.
 */
public final class AuthService {
  private static final EtcdError WRONG_PASSWORD =
      EtcdError.of(
          EtcdError.Code.INVALID_ARGUMENT, "authentication failed, invalid user ID or password");

  /** The memory for one entry of a response and for its encoding, without its name or keys. */
  private static final long ENTRY_BYTES = 256;

  private final SharedResources resources;
  private final MemberIds ids;
  private final Passwords passwords;

  /** Completes normally when all changes that this node has begun have an outcome. */
  private CompletionStage<?> earlierChanges = CallHandler.DONE;

  public AuthService(SharedResources resources, MemberIds ids) {
    this.resources = resources;
    this.ids = ids;
    passwords = resources.authenticator().passwords();
  }

  /** Reads the users and roles, including every change that was acknowledged before the call. */
  private CompletionStage<AccessControl> current(RpcResponder<?> call) {
    return resources
        .store()
        .catchUp(call.timeout())
        .thenApply(upToDate -> resources.store().users());
  }

  /**
   * Like {@link #current}, but for calls that require full access.
   *
   * @return a stage that fails with an {@link EtcdError} if the caller lacks full access
   */
  private CompletionStage<AccessControl> administered(RpcResponder<?> call) {
    return current(call)
        .thenApply(
            access -> {
              requireAll(access, call.principal());
              return access;
            });
  }

  /**
   * Builds a response that grows with the users and roles, once its memory has been reserved.
   *
   * @param plan checks the caller's permission and sizes the response, on a reader thread
   */
  private <A> CompletionStage<ReservedResponse<A>> describe(
      RpcResponder<?> call, BiFunction<AccessControl, Principal, Slices<A>> plan) {
    LastSliceSink<A> response = new LastSliceSink<>(call.client(), call::isClosed);
    return current(call)
        .thenApply(current -> call.principal())
        .thenCompose(
            caller ->
                resources
                    .store()
                    .scan(
                        0,
                        access -> AccessControl.Verdict.ALLOWED,
                        view -> plan.apply(view.access(), caller),
                        response))
        .thenApply(done -> ReservedResponse.of(response.reserved()));
  }

  private static <A> Slices<A> withNames(Collection<String> names, Supplier<A> response) {
    return Slices.single(
        names.stream().mapToLong(name -> ENTRY_BYTES + 3L * name.length()).sum(), response);
  }

  /** Throws an {@link EtcdError} unless the caller has full access. */
  private static void requireAll(AccessControl access, Principal caller) {
    AccessControl.Verdict verdict = access.authorizeUnrestricted(caller);
    if (verdict != AccessControl.Verdict.ALLOWED) {
      throw EtcdError.of(verdict);
    }
  }

  /**
   * Changes users and roles. Each change copies all of them, and only one of several concurrent
   * changes can succeed, so this node makes one change at a time.
   *
   * @param change modifies a draft; it may run several times
   */
  public CompletionStage<ResponseHeader> change(RpcResponder<?> call, Consumer<AuthDraft> change) {
    long deadline = System.nanoTime() + call.timeout().toNanos();
    CompletionStage<ResponseHeader> changed =
        earlierChanges.thenComposeAsync(
            over -> attempt(call, change, deadline), resources.loop()::next);
    earlierChanges = changed.exceptionally(failure -> null);
    return changed;
  }

  /** Retries if another node's change was applied first. */
  private CompletionStage<ResponseHeader> attempt(
      RpcResponder<?> call, Consumer<AuthDraft> change, long deadline) {
    if (System.nanoTime() - deadline > 0) {
      throw EtcdError.TIMED_OUT;
    }
    return administered(call)
        .thenCompose(
            access -> {
              AuthDraft draft = new AuthDraft(access);
              change.accept(draft);
              return submit(draft, call);
            })
        .thenCompose(
            result -> {
              if (result instanceof Result.ConditionFailed) {
                return attempt(call, change, deadline);
              }
              if (result instanceof Result.Done) {
                return CompletableFuture.completedFuture(ids.header());
              }
              throw EtcdErrorMapper.error(result);
            });
  }

  private CompletionStage<Result> submit(AuthDraft draft, RpcResponder<?> call) {
    String user = call.principal().user();
    return resources
        .store()
        .write(Principal.NODE, new Command.SetAccess(draft.toAccess()), null, call.timeout())
        .thenApply(
            outcome -> {
              AuditLog audit = resources.authenticator().audit();
              if (outcome instanceof Outcome.Written written) {
                if (written.result() instanceof Result.Done) {
                  audit.changed(user, call.client(), draft.summary());
                }
              } else if (!(outcome instanceof Outcome.Refused)) {
                audit.changed(user, call.client(), draft.summary() + " (the outcome is unknown)");
              }
              return EtcdErrorMapper.result(outcome);
            });
  }

  CompletionStage<ResponseHeader> enable(AuthEnableRequest request, RpcResponder<?> call) {
    byte[] key = Authenticator.newTokenKey();
    return change(call, draft -> draft.enable(key));
  }

  CompletionStage<AuthStatusResponse> status(AuthStatusRequest request, RpcResponder<?> call) {
    return current(call)
        .thenApply(
            access ->
                AuthStatusResponse.newBuilder()
                    .setHeader(ids.header())
                    .setEnabled(access.isEnabled())
                    .setAuthRevision(access.revision())
                    .build());
  }

  // Passwords

  CompletionStage<AuthenticateResponse> authenticate(
      AuthenticateRequest request, RpcResponder<?> call) {
    return current(call)
        .thenCompose(
            access ->
                resources
                    .authenticator()
                    .login(request.getName(), request.getPassword(), call.client(), call::onClose))
        .thenApply(
            login ->
                switch (login.result()) {
                  case NO_USERS -> throw EtcdError.AUTH_OFF;
                  case BUSY -> throw EtcdError.TOO_MANY_REQUESTS;
                  case INVALID_CREDENTIALS -> throw WRONG_PASSWORD;
                  case OK ->
                      AuthenticateResponse.newBuilder()
                          .setHeader(ids.header())
                          .setToken(requireNonNull(login.token()))
                          .build();
                });
  }

  /**
   * Hashes a new password, but only if the caller is allowed to set passwords.
   *
   * @param given a precomputed hash to use instead of the password, either as plain text or in the
   *     base64 form that etcd expects
   */
  private CompletionStage<String> hash(String password, String given, RpcResponder<?> call) {
    if (isMissing(password, given)) {
      // No password has this hash, so the user cannot log in, here or in a restored etcd.
      return CompletableFuture.completedFuture(AccessControl.DUMMY_HASH);
    }
    if (!Passwords.isEmpty(password)) {
      if (password.getBytes(UTF_8).length > Passwords.MAX_BYTES) {
        throw EtcdError.of(
            EtcdError.Code.INVALID_ARGUMENT,
            "a password has at most " + Passwords.MAX_BYTES + " bytes");
      }
      return administered(call)
          .thenCompose(access -> passwords.hash(password, call.client(), call::onClose))
          .thenApply(hash -> hash.orElseThrow(() -> EtcdError.TOO_MANY_REQUESTS));
    }
    String hash = AccessControl.isPasswordHash(given) ? given : decoded(given);
    if (!AccessControl.isPasswordHash(hash)) {
      throw EtcdError.of(
          EtcdError.Code.INVALID_ARGUMENT,
          "hashedPassword is not a bcrypt hash with a cost of 4 to 14");
    }
    return CompletableFuture.completedFuture(hash);
  }

  private static boolean isMissing(String password, String hash) {
    return Passwords.isEmpty(password) && hash.isEmpty();
  }

  private static String decoded(String base64) {
    try {
      return new String(Base64.getDecoder().decode(base64), UTF_8);
    } catch (IllegalArgumentException e) {
      return "";
    }
  }

  // Users

  CompletionStage<ResponseHeader> addUser(AuthUserAddRequest request, RpcResponder<?> call) {
    return (request.getOptions().getNoPassword()
            ? CompletableFuture.completedFuture("")
            : hash(request.getPassword(), request.getHashedPassword(), call))
        .thenCompose(hash -> change(call, draft -> draft.addUser(request.getName(), hash)));
  }

  CompletionStage<ResponseHeader> setPassword(
      AuthUserChangePasswordRequest request, RpcResponder<?> call) {
    if (isMissing(request.getPassword(), request.getHashedPassword())) {
      throw EtcdError.of(
          EtcdError.Code.INVALID_ARGUMENT,
          "the new password is empty. Give a password or a hashedPassword");
    }
    return hash(request.getPassword(), request.getHashedPassword(), call)
        .thenCompose(hash -> change(call, draft -> draft.setPassword(request.getName(), hash)));
  }

  /** Any user may look up their own account. */
  CompletionStage<ReservedResponse<AuthUserGetResponse>> user(
      AuthUserGetRequest request, RpcResponder<?> call) {
    return describe(
        call,
        (access, caller) -> {
          if (access.authorize(caller) != AccessControl.Verdict.ALLOWED
              || !request.getName().equals(caller.user())) {
            requireAll(access, caller);
          }
          User user = access.users().get(request.getName());
          if (user == null) {
            throw AuthDraft.NO_SUCH_USER;
          }
          return withNames(
              user.roles(),
              () ->
                  AuthUserGetResponse.newBuilder()
                      .setHeader(ids.header())
                      .addAllRoles(user.roles())
                      .build());
        });
  }

  CompletionStage<ReservedResponse<AuthUserListResponse>> users(
      AuthUserListRequest request, RpcResponder<?> call) {
    return describe(
        call,
        (access, caller) -> {
          requireAll(access, caller);
          Collection<String> names = access.users().keySet();
          return withNames(
              names,
              () ->
                  AuthUserListResponse.newBuilder()
                      .setHeader(ids.header())
                      .addAllUsers(names)
                      .build());
        });
  }

  // Roles

  /** Any user may look up the roles granted to them. */
  CompletionStage<ReservedResponse<AuthRoleGetResponse>> role(
      AuthRoleGetRequest request, RpcResponder<?> call) {
    return describe(
        call,
        (access, caller) -> {
          User user = access.users().get(caller.user());
          if (access.authorize(caller) != AccessControl.Verdict.ALLOWED
              || user == null
              || !user.roles().contains(request.getRole())) {
            requireAll(access, caller);
          }
          AccessControl.Role role = access.roles().get(request.getRole());
          if (role == null) {
            throw AuthDraft.NO_SUCH_ROLE;
          }
          return Slices.single(
              role.grants().stream()
                  .map(Grant::range)
                  .mapToLong(range -> ENTRY_BYTES + 3L * (range.key().length + range.end().length))
                  .sum(),
              () ->
                  AuthRoleGetResponse.newBuilder()
                      .setHeader(ids.header())
                      .addAllPerm(role.grants().stream().map(AuthService::permission).toList())
                      .build());
        });
  }

  CompletionStage<ReservedResponse<AuthRoleListResponse>> roles(
      AuthRoleListRequest request, RpcResponder<?> call) {
    return describe(
        call,
        (access, caller) -> {
          requireAll(access, caller);
          Collection<String> names = access.roles().keySet();
          return withNames(
              names,
              () ->
                  AuthRoleListResponse.newBuilder()
                      .setHeader(ids.header())
                      .addAllRoles(names)
                      .build());
        });
  }

  private static Permission permission(Grant grant) {
    return Permission.newBuilder()
        .setPermType(
            grant.mayRead() && grant.mayWrite()
                ? Permission.Type.READWRITE
                : grant.mayWrite() ? Permission.Type.WRITE : Permission.Type.READ)
        .setKey(Conversion.shared(grant.range().key()))
        .setRangeEnd(Conversion.shared(grant.range().end()))
        .build();
  }

  CompletionStage<ResponseHeader> grant(
      AuthRoleGrantPermissionRequest request, RpcResponder<?> call) {
    if (!request.hasPerm()) {
      throw EtcdError.of(EtcdError.Code.INVALID_ARGUMENT, "permission not given");
    }
    Permission wanted = request.getPerm();
    if (wanted.getPermType() == Permission.Type.UNRECOGNIZED) {
      throw EtcdError.of(EtcdError.Code.INVALID_ARGUMENT, "unknown type of a permission");
    }
    KeyRange range = range(wanted.getKey(), wanted.getRangeEnd());
    if (range.key().length == 0 || range.isEmpty()) {
      throw AuthDraft.INVALID_MANAGEMENT;
    }
    Grant grant =
        new Grant(
            range,
            wanted.getPermType() != Permission.Type.WRITE,
            wanted.getPermType() != Permission.Type.READ);
    return change(call, draft -> draft.grant(request.getName(), grant));
  }

  static KeyRange range(ByteString key, ByteString end) {
    return new KeyRange(key.toByteArray(), end.toByteArray());
  }
}
