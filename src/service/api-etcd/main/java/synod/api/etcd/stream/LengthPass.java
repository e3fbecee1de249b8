package synod.api.etcd.stream;

import java.util.ArrayDeque;
import java.util.Deque;

/** Computes the protobuf length of a message and its nested messages, using only metadata. */
final class LengthPass {
  private final Walk walk;

  /** The partial lengths of the messages that enclose the current message. */
  private final Deque<Long> enclosing = new ArrayDeque<>(4);

  private long length;

  LengthPass(StreamedMessage message) {
    walk = new Walk(message);
  }

  /** Visits at most the given number of tokens, and returns whether all lengths are now known. */
  boolean advance(long tokens) {
    for (long i = 0; i < tokens && !walk.isDone() && walk.isReady(); i++) {
      Walk.Token token = walk.next();
      switch (token.kind()) {
        case OPEN -> {
          enclosing.push(length);
          length = ((StreamedMessage) token.element()).fixed.getSerializedSize();
        }
        case LEAF -> add(token);
        case CLOSE -> {
          ((StreamedMessage) token.element()).measured(length);
          length = enclosing.pop();
          add(token);
        }
      }
    }
    return walk.isDone();
  }

  private void add(Walk.Token token) {
    if (token.field() != null) {
      length += StreamedMessage.fieldLength(token.field().getNumber(), token.element().length());
    }
  }
}
