package synod.etcd.stream;

import java.util.ArrayDeque;
import java.util.Deque;

/** Computes the protobuf length of a message and of the messages in it, from metadata alone. */
final class LengthPass {
  private final Walk walk;

  /** The lengths so far of the messages that enclose the current one. */
  private final Deque<Long> enclosing = new ArrayDeque<>(4);

  private long length;

  LengthPass(StreamedMessage message) {
    walk = new Walk(message);
  }

  /** Visits at most this many tokens, and returns whether the lengths are known. */
  boolean advance(long tokens) {
    for (long i = 0; i < tokens && !walk.isDone(); i++) {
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
