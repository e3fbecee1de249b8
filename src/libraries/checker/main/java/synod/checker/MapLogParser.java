package synod.checker;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import synod.checker.TextModel.Kind;
import synod.checker.TextModel.Op;
import synod.checker.history.Bytes;

/**
 * Parses a Porcupine log of operations on a map of strings: {@code {:process P, :type :invoke|:ok,
 * :f :get|:put|:append, :key "K", :value "V"}}. A key that was never written reads as the empty
 * string.
 */
final class MapLogParser extends EventLogParser {
  private static final String TEXT = "\"((?:[^\"\\\\]|\\\\.)*)\"";
  private static final Pattern LINE =
      Pattern.compile(
          "\\{:process (\\w+), :type :(\\w+), :f :(\\w+), :key "
              + TEXT
              + ", :value (?:nil|"
              + TEXT
              + ")}");

  MapLogParser() {
    super("");
  }

  @Override
  public void line(String text, long number) {
    Matcher line = LINE.matcher(text.strip());
    if (!line.matches()) {
      throw new IllegalArgumentException("not an event in a map log of porcupine");
    }
    String process = line.group(1);
    String function = line.group(3);
    String part = "key \"" + line.group(4) + '"';
    String value = line.group(5) == null ? "" : line.group(5).replaceAll("\\\\(.)", "$1");
    boolean invocation = line.group(2).equals("invoke");
    if (!invocation && !line.group(2).equals("ok")) {
      throw new IllegalArgumentException("unknown type :" + line.group(2));
    }
    if (line.group(5) == null && !(invocation && function.equals("get"))) {
      throw new IllegalArgumentException(":" + function + " without a value");
    }
    String what = function.equals("get") ? function : function + " " + value;
    if (invocation) {
      begin(process, part, what, operation(function, value, true), number);
    } else {
      end(process, part, what, operation(function, value, false), number);
    }
  }

  private static @Nullable Op operation(String function, String value, boolean open) {
    return switch (function) {
      case "get" ->
          open ? null : new Op(Kind.READ, value, null, false, "get -> " + Bytes.utf8(value));
      case "put" -> new Op(Kind.WRITE, null, value, open, "put " + Bytes.utf8(value));
      case "append" -> new Op(Kind.APPEND, null, value, open, "append " + Bytes.utf8(value));
      default -> throw new IllegalArgumentException("unknown function :" + function);
    };
  }
}
