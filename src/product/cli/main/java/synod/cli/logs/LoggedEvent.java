package synod.cli.logs;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import synod.logging.StoryEvent;

/** An event that has been read back from a log, with the arguments of its format. */
record LoggedEvent(StoryEvent kind, List<String> arguments) {
  private static final Map<StoryEvent, Pattern> PATTERNS = new EnumMap<>(StoryEvent.class);

  static {
    for (StoryEvent kind : StoryEvent.values()) {
      PATTERNS.put(kind, pattern(kind.format()));
    }
  }

  /** Only single words precede the first fixed word, so a client's key cannot pose as an event. */
  private static Pattern pattern(String format) {
    String[] fixed = format.split("\\{}", -1);
    StringBuilder regex = new StringBuilder();
    boolean isLeading = true;
    for (int i = 1; i < fixed.length; i++) {
      regex.append(isLeading ? "(\\S+)" : "(.*)").append(Pattern.quote(fixed[i]));
      isLeading &= fixed[i].isBlank();
    }
    // A delayed line ends with a remark in parentheses.
    return Pattern.compile(regex + "(?: \\(.*\\))?", Pattern.DOTALL);
  }

  /** Returns empty if the message is no {@link StoryEvent}. */
  static Optional<LoggedEvent> of(String message) {
    for (Map.Entry<StoryEvent, Pattern> each : PATTERNS.entrySet()) {
      Matcher found = each.getValue().matcher(message);
      if (found.matches()) {
        List<String> arguments =
            IntStream.rangeClosed(1, found.groupCount()).mapToObj(found::group).toList();
        return Optional.of(new LoggedEvent(each.getKey(), arguments));
      }
    }
    return Optional.empty();
  }

  String node() {
    return arguments.getFirst();
  }

  /** The same event, whichever node has reported it. */
  LoggedEvent withoutNode() {
    return new LoggedEvent(kind, arguments.subList(1, arguments.size()));
  }

  /** The slot that this event reports as chosen. */
  Optional<Long> chosenSlot() {
    return kind == StoryEvent.CHOSEN || kind == StoryEvent.COUNTED
        ? Optional.of(arguments.get(2)).filter(slot -> slot.matches("\\d{1,18}")).map(Long::valueOf)
        : Optional.empty();
  }
}
