package synod.checker;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import synod.checker.TextModel.Kind;
import synod.checker.TextModel.Op;

/**
 * Parses Jepsen's log of a single register: {@code INFO jepsen.util - PROCESS :TYPE :FUNCTION
 * VALUE}. The type {@code :fail} means that the operation had no effect, so a failed
 * compare-and-set shows that the register did not hold the expected value. The type {@code :info}
 * means that the outcome is unknown.
 */
final class RegisterLogParser extends EventLogParser {
  private static final Pattern LINE =
      Pattern.compile("INFO\\s+jepsen\\.util\\s+-\\s+(\\S+)\\s+:(\\w+)\\s+:(\\w+)\\s+(.+)");
  private static final Pattern PAIR = Pattern.compile("\\[(\\w+) (\\w+)]");
  private static final String PART = "the register";
  private static final String TIMED_OUT = ":timed-out";

  RegisterLogParser() {
    super("nil");
  }

  @Override
  public void line(String text, long number) {
    Matcher line = LINE.matcher(text.strip());
    if (!line.matches()) {
      throw new IllegalArgumentException("not an event in a register log of Jepsen");
    }
    String process = line.group(1);
    String function = line.group(3);
    String value = line.group(4);
    String what = function.equals("read") ? function : function + " " + value;
    switch (line.group(2)) {
      case "invoke" -> begin(process, PART, what, operation(function, value, true), number);
      case "ok" -> end(process, PART, what, operation(function, value, false), number);
      case "fail" -> {
        if (value.equals(TIMED_OUT) && !function.equals("read")) {
          throw new IllegalArgumentException("only a read can time out without effect");
        }
        Op failed = function.equals("cas") ? cas(Kind.FAILED_CAS, value, false) : null;
        end(process, PART, what, failed, number);
      }
      case "info" -> abort(process, PART, function);
      default -> throw new IllegalArgumentException("unknown type :" + line.group(2));
    }
  }

  private static @Nullable Op operation(String function, String value, boolean open) {
    return switch (function) {
      case "read" -> open ? null : new Op(Kind.READ, value, null, false, "read -> " + value);
      case "write" -> new Op(Kind.WRITE, null, value, open, "write " + value);
      case "cas" -> cas(Kind.CAS, value, open);
      default -> throw new IllegalArgumentException("unknown function :" + function);
    };
  }

  private static Op cas(Kind kind, String value, boolean open) {
    Matcher pair = PAIR.matcher(value);
    if (!pair.matches()) {
      throw new IllegalArgumentException("not a pair: " + value);
    }
    String outcome = kind == Kind.FAILED_CAS ? " -> it was not " + pair.group(1) : "";
    String text = "cas " + pair.group(1) + " to " + pair.group(2) + outcome;
    return new Op(kind, pair.group(1), pair.group(2), open, text);
  }
}
