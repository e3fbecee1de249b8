package synod.api.etcd.stream;

import com.google.protobuf.Descriptors.FieldDescriptor;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;
import synod.store.mvcc.ResumableIterator;

/** Visits a {@link StreamedMessage} depth first, and can be suspended after any token. */
final class Walk {
  enum Kind {
    /** The start of a message. */
    OPEN,
    /** An element that is not a {@link StreamedMessage}. */
    LEAF,
    /** The end of a message. */
    CLOSE
  }

  /**
   * @param field the field that contains the element; null for the outermost message
   */
  record Token(Kind kind, @Nullable FieldDescriptor field, Element element) {}

  /** A message that is being visited, and the current position within its streamed fields. */
  private static final class Frame {
    final @Nullable FieldDescriptor container;
    final StreamedMessage message;
    int fieldsBegun;
    @Nullable FieldDescriptor field;
    @Nullable ResumableIterator<Element> elements;

    Frame(@Nullable FieldDescriptor container, StreamedMessage message) {
      this.container = container;
      this.message = message;
    }
  }

  private final Deque<Frame> open = new ArrayDeque<>(4);

  /** The outermost message; null once the traversal has entered it. */
  private @Nullable StreamedMessage root;

  Walk(StreamedMessage root) {
    this.root = root;
  }

  boolean isDone() {
    return root == null && open.isEmpty();
  }

  /** Searches for the next token. Returns false if a scan needs another step to find it. */
  boolean isReady() {
    Frame frame = open.peek();
    if (frame == null) {
      return true;
    }
    while (true) {
      if (frame.elements != null) {
        if (!frame.elements.isReady()) {
          return false;
        } else if (frame.elements.hasNext()) {
          return true;
        }
        frame.elements = null;
      }
      if (frame.fieldsBegun == frame.message.fields.size()) {
        return true;
      }
      StreamedMessage.Field field = frame.message.fields.get(frame.fieldsBegun++);
      frame.field = field.descriptor();
      frame.elements = field.elements().get();
    }
  }

  /** Returns the token that {@link #isReady} has found. */
  Token next() {
    if (root != null) {
      StreamedMessage first = root;
      root = null;
      return open(null, first);
    }
    Frame frame = open.element();
    if (frame.elements == null) {
      open.pop();
      return new Token(Kind.CLOSE, frame.container, frame.message);
    }
    Element element = frame.elements.next();
    return element instanceof StreamedMessage message
        ? open(frame.field, message)
        : new Token(Kind.LEAF, frame.field, element);
  }

  private Token open(@Nullable FieldDescriptor field, StreamedMessage message) {
    open.push(new Frame(field, message));
    return new Token(Kind.OPEN, field, message);
  }
}
