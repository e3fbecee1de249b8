package synod.cli.differential;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import synod.etcd.messages.ElectionsFile;
import synod.etcd.messages.LocksFile;
import synod.etcd.messages.StoreFile;

/** The calls that are compared, with their names in gRPC and their paths in the JSON gateway. */
enum Rpc {
  RANGE("Range", "kv/range"),
  PUT("Put", "kv/put"),
  DELETE("DeleteRange", "kv/deleterange"),
  TXN("Txn", "kv/txn"),
  COMPACT("Compact", "kv/compaction"),
  WATCH("Watch", "watch"),
  GRANT("LeaseGrant", "lease/grant"),
  REVOKE("LeaseRevoke", "lease/revoke"),
  KEEP_ALIVE("LeaseKeepAlive", "lease/keepalive"),
  TIME_TO_LIVE("LeaseTimeToLive", "lease/timetolive"),
  LEASES("LeaseLeases", "lease/leases"),
  LOCK("Lock", "lock/lock"),
  UNLOCK("Unlock", "lock/unlock"),
  CAMPAIGN("Campaign", "election/campaign"),
  PROCLAIM("Proclaim", "election/proclaim"),
  LEADER("Leader", "election/leader"),
  RESIGN("Resign", "election/resign"),
  OBSERVE("Observe", "election/observe"),
  SNAPSHOT("Snapshot", "maintenance/snapshot"),
  AUTH_ENABLE("AuthEnable", "auth/enable"),
  AUTH_DISABLE("AuthDisable", "auth/disable"),
  AUTH_STATUS("AuthStatus", "auth/status"),
  AUTHENTICATE("Authenticate", "auth/authenticate"),
  USER_ADD("UserAdd", "auth/user/add"),
  USER_GET("UserGet", "auth/user/get"),
  USER_LIST("UserList", "auth/user/list"),
  USER_DELETE("UserDelete", "auth/user/delete"),
  USER_GRANT("UserGrantRole", "auth/user/grant"),
  USER_REVOKE("UserRevokeRole", "auth/user/revoke"),
  ROLE_ADD("RoleAdd", "auth/role/add"),
  ROLE_GET("RoleGet", "auth/role/get"),
  ROLE_LIST("RoleList", "auth/role/list"),
  ROLE_DELETE("RoleDelete", "auth/role/delete"),
  ROLE_GRANT("RoleGrantPermission", "auth/role/grant"),
  ROLE_REVOKE("RoleRevokePermission", "auth/role/revoke");

  static final JsonNodeFactory NODES = JsonNodeFactory.instance;

  final MethodDescriptor method;
  final String path;

  Rpc(String name, String path) {
    this.path = path;
    method =
        Stream.of(
                StoreFile.getDescriptor(), LocksFile.getDescriptor(), ElectionsFile.getDescriptor())
            .flatMap(file -> file.getServices().stream())
            .flatMap(service -> service.getMethods().stream())
            .filter(each -> each.getName().equals(name))
            .findFirst()
            .orElseThrow();
  }

  /** Builds a request from a format string in protobuf's text format. */
  Message request(String format, Object... arguments) {
    DynamicMessage.Builder request = DynamicMessage.newBuilder(method.getInputType());
    try {
      TextFormat.merge(format.formatted(arguments), request);
    } catch (TextFormat.ParseException e) {
      throw new IllegalArgumentException(e);
    }
    return request.build();
  }

  /** Converts a message to the gateway's JSON, independently of the code under test. */
  static ObjectNode json(Message message) {
    ObjectNode object = NODES.objectNode();
    message.getAllFields().forEach((field, value) -> object.set(field.getName(), json(value)));
    return object;
  }

  private static JsonNode json(Object value) {
    if (value instanceof Message message) {
      return json(message);
    } else if (value instanceof List<?> list) {
      ArrayNode array = NODES.arrayNode();
      list.forEach(element -> array.add(json(element)));
      return array;
    } else if (value instanceof ByteString bytes) {
      return NODES.textNode(Base64.getEncoder().encodeToString(bytes.toByteArray()));
    } else if (value instanceof EnumValueDescriptor constant) {
      return constant.getIndex() < 0
          ? NODES.numberNode(constant.getNumber())
          : NODES.textNode(constant.getName());
    }
    return value instanceof Boolean flag ? NODES.booleanNode(flag) : NODES.textNode("" + value);
  }
}
