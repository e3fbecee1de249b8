package synod.benchmarks.feature;

import static java.util.Map.entry;
import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import synod.cli.http.Http;
import synod.cli.io.CommandFailedException;

/**
 * etcd's messages as JSON over HTTP/1.1. The server's own codec is not used, because a change to it
 * must not change the client's share of a measurement.
 */
record JsonWire(Http http, String url) implements Wire {
  private static final ObjectMapper JSON = new ObjectMapper();

  private static final Map<String, String> PATHS =
      Map.ofEntries(
          entry("Put", "kv/put"),
          entry("Range", "kv/range"),
          entry("DeleteRange", "kv/deleterange"),
          entry("Txn", "kv/txn"),
          entry("Compact", "kv/compaction"),
          entry("Watch", "watch"),
          entry("LeaseGrant", "lease/grant"),
          entry("LeaseKeepAlive", "lease/keepalive"),
          entry("LeaseRevoke", "lease/revoke"),
          entry("Lock", "lock/lock"),
          entry("Unlock", "lock/unlock"),
          entry("Campaign", "election/campaign"),
          entry("Resign", "election/resign"),
          entry("Snapshot", "maintenance/snapshot"));

  @Override
  public <Q extends Message, R extends Message> R call(MethodDescriptor<Q, R> method, Q request) {
    try {
      return response(method, http.ask(post(method, request)).requireOk().text());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public <Q extends Message, R extends Message> Stream<R> open(
      MethodDescriptor<Q, R> method, Q request) {
    try {
      return http.ask(post(method, request), BodyHandlers.ofLines())
          .body()
          .map(line -> response(method, line));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private HttpRequest.Builder post(MethodDescriptor<?, ?> method, Message request) {
    String path = requireNonNull(PATHS.get(method.getBareMethodName()));
    return Http.request("POST", url + "/v3/" + path, plain(request));
  }

  /** Converts a field's value into the maps, lists and scalars that Jackson writes. */
  private static Object plain(Object value) {
    return switch (value) {
      case Message message -> {
        Map<String, Object> fields = new HashMap<>();
        message.getAllFields().forEach((field, each) -> fields.put(field.getName(), plain(each)));
        yield fields;
      }
      case List<?> list -> list.stream().map(JsonWire::plain).toList();
      case ByteString bytes -> Base64.getEncoder().encodeToString(bytes.toByteArray());
      case EnumValueDescriptor constant -> constant.getName();
      default -> value;
    };
  }

  @SuppressWarnings("unchecked") // A builder creates messages of its prototype's class.
  private static <R extends Message> R response(MethodDescriptor<?, R> method, String text) {
    JsonNode json;
    try {
      json = JSON.readTree(text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    if (json.has("error")) {
      throw new CommandFailedException(text);
    }
    R prototype = ((PrototypeMarshaller<R>) method.getResponseMarshaller()).getMessagePrototype();
    // A streaming method wraps each response.
    JsonNode fields = method.getType().serverSendsOneMessage() ? json : json.path("result");
    return (R) message(requireNonNull(prototype).newBuilderForType(), fields);
  }

  private static Message message(Message.Builder message, JsonNode json) {
    for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
      JsonNode found = json.get(field.getName());
      if (found != null && field.isRepeated()) {
        found.forEach(each -> message.addRepeatedField(field, value(message, field, each)));
      } else if (found != null) {
        message.setField(field, value(message, field, found));
      }
    }
    return message.build();
  }

  private static Object value(Message.Builder parent, FieldDescriptor field, JsonNode json) {
    return switch (field.getJavaType()) {
      case MESSAGE -> message(parent.newBuilderForField(field), json);
      case BYTE_STRING -> ByteString.copyFrom(Base64.getDecoder().decode(json.asText()));
      case ENUM -> field.getEnumType().findValueByName(json.asText());
      case LONG -> Long.parseUnsignedLong(json.asText());
      case BOOLEAN -> json.asBoolean();
      case STRING -> json.asText();
      case INT, FLOAT, DOUBLE -> throw new IllegalArgumentException("unexpected type: " + field);
    };
  }

  /** The HTTP client closes its idle connections itself. */
  @Override
  public void close() {}
}
