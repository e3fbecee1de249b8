package synod.paxos.simple;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.stream.Collectors.joining;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import synod.paxos.Ballot;
import synod.paxos.Entry;
import synod.paxos.InvariantViolation;

/** The calls of one random run, and the rule that they have broken, in a form for students. */
final class Trace {
  /** Lines are formatted only for the few runs that are shown. */
  private final List<Supplier<String>> lines = new ArrayList<>();

  private boolean hasStopped;
  private Throwable failure = new AssertionError("nothing has failed");

  /** Notes the call that comes next. The format has a {@code %s} for each argument. */
  void call(String format, Object... arguments) {
    lines.add(() -> format.formatted(Stream.of(arguments).map(Trace::show).toArray()));
  }

  /** Makes many calls, and notes only their summary and the call that fails. */
  void summarize(String summary, Runnable calls) {
    lines.add(() -> summary);
    int kept = lines.size();
    try {
      calls.run();
    } catch (RuntimeException | Error e) {
      Supplier<String> last = lines.get(lines.size() - 1);
      lines.add(kept++, () -> "  which gets as far as " + last.get());
      throw e;
    } finally {
      lines.subList(kept, lines.size()).clear();
    }
  }

  /** Fails unless {@code what} has the value that the rule demands. */
  void expect(String what, Object actual, Object expected, String rule) {
    if (!Objects.equals(expected, actual)) {
      throw new AssertionError(
          "After the last call, %s%n  should be  %s%n  but is     %s%nThis breaks the rule: %s"
              .formatted(what, show(expected), show(actual), rule));
    }
  }

  /** Fails unless the call stops the node, which also ends the run. */
  void expectStop(Runnable call, String rule) {
    try {
      call.run();
    } catch (InvariantViolation expected) {
      hasStopped = true;
      return;
    }
    throw new AssertionError(
        "The last call returns, but Invariant.check should stop it.%nThis breaks the rule: %s"
            .formatted(rule));
  }

  boolean hasStopped() {
    return hasStopped;
  }

  void failed(Throwable cause) {
    failure = cause;
  }

  AssertionError toError() {
    StringBuilder text = new StringBuilder("These calls show a mistake:\n\n");
    lines.forEach(line -> text.append("  ").append(line.get()).append('\n'));
    text.append('\n')
        .append(
            failure instanceof AssertionError
                ? failure.getMessage()
                : "The last call, or a query after it, throws " + failure);
    AssertionError error = new AssertionError(text.toString());
    error.setStackTrace(failure.getStackTrace());
    return error;
  }

  /** Reads a private field, such as one whose contents the handout prescribes. */
  static Object field(Object owner, String name) {
    try {
      Field field = owner.getClass().getDeclaredField(name);
      field.setAccessible(true);
      return field.get(owner);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("keep the given field " + name, e);
    }
  }

  /** Unlike {@code toString}, this shows values and incarnations, which may be what differs. */
  static String show(Object object) {
    if (object instanceof Ballot ballot) {
      return ballot + (ballot.incarnation() == 0 ? "" : "#" + ballot.incarnation());
    } else if (object instanceof Entry entry) {
      return "%s in slot %d at %s"
          .formatted(show(entry.value()), entry.slot(), show(entry.ballot()));
    } else if (object instanceof byte[] value) {
      return showValue(value);
    } else if (object instanceof Optional<?> optional) {
      return optional.map(Trace::show).orElse("empty");
    } else if (object instanceof Map<?, ?> map) {
      return map.entrySet().stream()
          .map(entry -> show(entry.getKey()) + ": " + show(entry.getValue()))
          .collect(joining(", ", "{", "}"));
    } else if (object instanceof Collection<?> items) {
      return items.stream().map(Trace::show).collect(joining(", ", "[", "]"));
    } else if (object instanceof Record) {
      return Stream.of(object.getClass().getRecordComponents())
          .map(component -> show(field(object, component.getName())))
          .collect(joining(", ", object.getClass().getSimpleName() + "(", ")"));
    }
    return String.valueOf(object);
  }

  private static String showValue(byte[] value) {
    String text = new String(value, ISO_8859_1);
    if (text.isEmpty()) {
      return "no-op";
    } else if (text.length() > 8) {
      return "\"...%s\" (%d B)".formatted(text.substring(text.length() - 3), value.length);
    }
    return text.matches("[ -~]+") ? '"' + text + '"' : "0x" + HexFormat.of().formatHex(value);
  }
}
