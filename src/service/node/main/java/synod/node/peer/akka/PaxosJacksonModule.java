package synod.node.peer.akka;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.databind.module.SimpleModule;
import java.util.List;
import synod.node.message.Bundle;
import synod.paxos.Ballot;
import synod.paxos.Message;

/**
 * Describes {@link Message} to Jackson, so that the Paxos module needs no annotations. A message is
 * written as its record's name and components, such as {@code ["FetchChosen", [7]]}. The name and
 * the order are therefore part of the wire format. {@code actor-system.conf} registers this module.
 */
public final class PaxosJacksonModule extends SimpleModule {
  private static final long serialVersionUID = 1;

  @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_ARRAY)
  private interface MessageMixIn {}

  /** The configuration in a {@link Message.Progress} is only for the roles of the same node. */
  @JsonIgnoreProperties("configuration")
  abstract static class ProgressMixIn {
    @JsonCreator
    ProgressMixIn(
        @JsonProperty("firstUnchosenSlot") long firstUnchosenSlot,
        @JsonProperty("chosenUpTo") long chosenUpTo) {}
  }

  @Override
  public void setupModule(SetupContext context) {
    context.setMixInAnnotations(Message.class, MessageMixIn.class);
    context.setMixInAnnotations(Message.Progress.class, ProgressMixIn.class);

    // Arrays save writing and matching the field names of the frequent messages.
    JsonFormat.Value array = JsonFormat.Value.forShape(JsonFormat.Shape.ARRAY);
    for (Class<?> protocol : Message.class.getPermittedSubclasses()) {
      for (Class<?> type : protocol.getPermittedSubclasses()) {
        context.registerSubtypes(type);
        // Progress stays an object, because one of its components is not sent.
        if (type != Message.Progress.class) {
          context.configOverride(type).setFormat(array);
        }
      }
    }
    context.configOverride(Ballot.class).setFormat(array);
    context.configOverride(Bundle.class).setFormat(array);
    context.configOverride(Bundle.Part.class).setFormat(array);
    context.configOverride(List.class).setSetterInfo(JsonSetter.Value.forContentNulls(Nulls.FAIL));
  }
}
